//! Points, rectangles and paths, in CSS pixels. `y` grows downwards.

/// A position, relative to the top left corner of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
}

impl Point {
    /// The point at `x` and `y`.
    pub fn new(x: f64, y: f64) -> Point {
        Point { x, y }
    }

    /// The point, moved by `x` and `y`.
    pub fn plus(self, x: f64, y: f64) -> Point {
        Point { x: self.x + x, y: self.y + y }
    }

    /// The Euclidean distance.
    pub fn distance(self, other: Point) -> f64 {
        let (x, y) = (self.x - other.x, self.y - other.y);
        (x * x + y * y).sqrt()
    }

    /// Interpolates linearly from `self` (`part` is 0) to `other` (`part` is 1).
    pub(crate) fn lerp(self, other: Point, part: f64) -> Point {
        self.plus((other.x - self.x) * part, (other.y - self.y) * part)
    }

    /// The distance to the nearest point of the straight line from `from` to `to`.
    pub(crate) fn distance_to_line(self, from: Point, to: Point) -> f64 {
        let (x, y) = (to.x - from.x, to.y - from.y);
        let along = ((self.x - from.x) * x + (self.y - from.y) * y) / (x * x + y * y).max(0.01);
        self.distance(from.lerp(to, along.clamp(0.0, 1.0)))
    }

    /// Whether the point lies to the left of the line from `from` to `to`.
    pub fn is_left_of(self, from: Point, to: Point) -> bool {
        (to.x - from.x) * (self.y - from.y) < (to.y - from.y) * (self.x - from.x)
    }
}

/// The extent of the stage or of an element.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// The horizontal extent.
    pub width: f64,
    /// The vertical extent.
    pub height: f64,
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    /// The least x coordinate.
    pub left: f64,
    /// The least y coordinate.
    pub top: f64,
    /// The greatest x coordinate.
    pub right: f64,
    /// The greatest y coordinate.
    pub bottom: f64,
}

impl Rect {
    /// The rectangle with this top left corner and size.
    pub fn at(left: f64, top: f64, width: f64, height: f64) -> Rect {
        Rect { left, top, right: left + width, bottom: top + height }
    }

    /// The rectangle with this centre and size.
    pub fn around(centre: Point, width: f64, height: f64) -> Rect {
        Rect::at(centre.x - width / 2.0, centre.y - height / 2.0, width, height)
    }

    /// The rectangle of this size at the origin.
    pub fn of(size: Size) -> Rect {
        Rect::at(0.0, 0.0, size.width, size.height)
    }

    /// The horizontal extent.
    pub fn width(self) -> f64 {
        self.right - self.left
    }

    /// The vertical extent.
    pub fn height(self) -> f64 {
        self.bottom - self.top
    }

    /// The centre point of the rectangle.
    pub fn centre(self) -> Point {
        Point::new(self.x_at(0.5), f64::midpoint(self.top, self.bottom))
    }

    /// The x coordinate at a fraction of the width.
    pub(crate) fn x_at(self, part: f64) -> f64 {
        self.left + self.width() * part
    }

    /// The rectangle with a margin on every side. A negative margin shrinks it.
    pub fn grown(self, by: f64) -> Rect {
        Rect::around(self.centre(), self.width() + 2.0 * by, self.height() + 2.0 * by)
    }

    /// The rectangle, moved by `x` and `y`.
    pub fn moved(self, x: f64, y: f64) -> Rect {
        Rect::at(self.left + x, self.top + y, self.width(), self.height())
    }

    /// A strip of the same width, which begins `offset` below the top.
    pub(crate) fn row(self, offset: f64, height: f64) -> Rect {
        Rect::at(self.left, self.top + offset, self.width(), height)
    }

    /// The point at which the straight line from the centre to `toward` leaves the rectangle.
    pub(crate) fn edge_toward(self, toward: Point) -> Point {
        let centre = self.centre();
        let across = self.width() / 2.0 / (toward.x - centre.x).abs();
        let down = self.height() / 2.0 / (toward.y - centre.y).abs();
        centre.lerp(toward, across.min(down).min(1.0))
    }

    /// Whether a point is inside or on the edge.
    pub fn contains(self, at: Point) -> bool {
        (self.left..=self.right).contains(&at.x) && (self.top..=self.bottom).contains(&at.y)
    }

    /// Whether `other` contains the whole rectangle.
    pub fn is_inside(self, other: Rect) -> bool {
        self.left >= other.left
            && self.right <= other.right
            && self.top >= other.top
            && self.bottom <= other.bottom
    }

    /// Whether the rectangles share more than an edge.
    pub fn overlaps(self, other: Rect) -> bool {
        self.left < other.right
            && other.left < self.right
            && self.top < other.bottom
            && other.top < self.bottom
    }

    /// The bounding box of `self` and `other`.
    pub fn union(self, other: Rect) -> Rect {
        Rect {
            left: self.left.min(other.left),
            top: self.top.min(other.top),
            right: self.right.max(other.right),
            bottom: self.bottom.max(other.bottom),
        }
    }
}

/// A chain of cubic Bézier segments: a start, then two control points and an end for each.
#[derive(Clone, Debug, PartialEq)]
pub struct Route(Vec<Point>);

impl Route {
    /// A route without segments.
    pub fn from(start: Point) -> Route {
        Route(vec![start])
    }

    pub(crate) fn straight(start: Point, end: Point) -> Route {
        Route::from(start).curve(start.lerp(end, 1.0 / 3.0), start.lerp(end, 2.0 / 3.0), end)
    }

    pub(crate) fn end(&self) -> Point {
        self.0[self.0.len() - 1]
    }

    pub(crate) fn curve(mut self, first: Point, second: Point, to: Point) -> Route {
        self.0.extend([first, second, to]);
        self
    }

    /// Continues to a point, leaving and arriving vertically.
    pub fn descend(self, to: Point) -> Route {
        let (from, middle) = (self.end(), f64::midpoint(self.end().y, to.y));
        self.curve(Point::new(from.x, middle), Point::new(to.x, middle), to)
    }

    /// Continues to a point, leaving vertically and arriving horizontally.
    pub(crate) fn turn(self, to: Point) -> Route {
        let corner = Point::new(self.end().x, to.y);
        self.curve(corner, corner.lerp(to, 0.1), to)
    }

    pub(crate) fn reversed(mut self) -> Route {
        self.0.reverse();
        self
    }

    /// Returns the route without its last `length` pixels, so a thick line ends behind its
    /// arrowhead.
    pub(crate) fn shortened(&self, length: f64) -> Route {
        let (mut points, tip) = (self.0.clone(), self.end());
        let before = *self.0.iter().rev().find(|point| point.distance(tip) > 0.5).unwrap_or(&tip);
        points.pop();
        points.push(tip.lerp(before, (length / before.distance(tip).max(0.5)).min(1.0)));
        Route(points)
    }

    /// The approximate length of each segment: the mean of its chord and its control polygon.
    fn lengths(&self) -> impl Iterator<Item = f64> {
        self.0.windows(4).step_by(3).map(|points| {
            let polygon: f64 = points.windows(2).map(|pair| pair[0].distance(pair[1])).sum();
            polygon.midpoint(points[0].distance(points[3]))
        })
    }

    /// The approximate length.
    pub fn length(&self) -> f64 {
        self.lengths().sum()
    }

    /// Small rectangles that together cover the route.
    pub(crate) fn boxes(&self) -> Vec<Rect> {
        let count = 24 * (self.0.len() / 3) as u32;
        let dot = |index: u32| Rect::around(self.at(f64::from(index) / f64::from(count)), 2.0, 2.0);
        (0..count).map(|index| dot(index).union(dot(index + 1))).collect()
    }

    /// The point at a fraction of the route. Each segment takes a share by its length.
    pub fn at(&self, part: f64) -> Point {
        let mut rest = part.clamp(0.0, 0.999_9) * self.length();
        let found = self.lengths().enumerate().find(|&(_, length)| {
            rest -= length;
            rest < 0.0
        });
        let Some((index, length)) = found else { return self.end() };

        let [a, b, c, d] = [0, 1, 2, 3].map(|offset| self.0[3 * index + offset]);
        let t = 1.0 + rest / length;
        let (ab, bc, cd) = (a.lerp(b, t), b.lerp(c, t), c.lerp(d, t));
        ab.lerp(bc, t).lerp(bc.lerp(cd, t), t)
    }

    /// The segment that covers the greatest horizontal distance: it has the most room for a label.
    pub(crate) fn widest(&self) -> Route {
        let segments = self.0.windows(4).step_by(3);
        let width = |segment: &&[Point]| ((segment[0].x - segment[3].x).abs() * 10.0) as u32;
        segments.max_by_key(width).map_or_else(|| self.clone(), |points| Route(points.to_vec()))
    }

    /// The route as SVG path data, for a `d` attribute.
    pub(crate) fn path(&self) -> String {
        let points: Vec<String> =
            self.0.iter().map(|point| format!("{} {}", px(point.x), px(point.y))).collect();
        format!("M{}C{}", points[0], points[1..].join(" "))
    }

    /// The SVG `d` attribute of an arrowhead at the end of the route.
    pub(crate) fn head(&self, size: f64) -> String {
        let tip = self.end();
        let before = self.0.iter().rev().find(|point| point.distance(tip) > 0.5).unwrap_or(&tip);
        let base = tip.lerp(*before, size / before.distance(tip).max(0.5));
        let (x, y) = ((tip.y - base.y) / 2.0, (base.x - tip.x) / 2.0);
        let corners = [tip, base.plus(x, y), base.plus(-x, -y)];
        format!(
            "M{}z",
            corners.map(|corner| format!("{} {}", px(corner.x), px(corner.y))).join(" ")
        )
    }
}

/// Formats a number for an SVG attribute, with at most one decimal.
pub fn px(value: f64) -> String {
    let tenths = (value * 10.0).round() as i64;
    match (tenths % 10, tenths < 0) {
        (0, _) => (tenths / 10).to_string(),
        (rest, is_negative) => {
            format!("{}{}.{}", if is_negative { "-" } else { "" }, tenths.abs() / 10, rest.abs())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_route_runs_from_its_start_to_its_end() {
        let route = Route::from(Point::new(0.0, 0.0)).descend(Point::new(40.0, 100.0));
        assert_eq!(route.at(0.5), Point::new(20.0, 50.0));
        assert_eq!(route.path(), "M0 0C0 50 40 50 40 100");
        assert_eq!(route.head(8.0), "M40 100 44 92 36 92z");
        assert_eq!(route.reversed().end(), Point::new(0.0, 0.0));
    }

    #[test]
    fn numbers_are_short() {
        assert_eq!([3.0, -0.26, 12.34].map(px), ["3", "-0.3", "12.3"]);
    }
}
