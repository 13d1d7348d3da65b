//! The markup of a figure's picture and controls, which `web/static/figure.js` brings to life.

use hashslot_message::{Locale, message};
use maud::{Html, html};

use crate::{Clock, Control, ControlKind, FIELD_MAX, Frame, LiveFigure};

impl LiveFigure {
    /// Renders the panel as HTML, in which every text is escaped. `still` has the wide and the
    /// narrow frame of the initial position; without it, the picture is empty until it is drawn.
    pub fn panel(&self, still: Option<[&Frame; 2]>, locale: &dyn Locale) -> String {
        let svg = |at: usize| {
            Html::from_already_escaped(
                still.map_or("<svg></svg>", |frames| &frames[at].svg).to_owned(),
            )
        };
        let panel = html! {
            .live-panel {
                .live-canvas {
                    .live-wide { (svg(0)) }
                    .live-narrow { (svg(1)) }
                }
                .live-foot {
                    p.live-sentence { @if let Some([wide, _]) = still { (wide.sentence) } }
                    @for one in &self.controls { (control(self, one)) }
                    @if self.clock != Clock::Waits {
                        button.live-pause type="button" { (message!("Pause").render(locale)) }
                    }
                }
            }
        };
        panel.into_string()
    }
}

fn control(figure: &LiveFigure, control: &Control) -> Html {
    let name = format!("{}.{}", figure.name, control.name);
    let initial = &control.values[control.initial];
    html! {
        @match control.kind {
            ControlKind::Slider => label.live-slider {
                b { (control.label) }
                input type="range" name=(name) min="0" max=(control.values.len() - 1)
                    value=(control.initial) aria-valuetext=(initial.label) autocomplete="off";
                span aria-hidden="true" { (initial.label) }
            },
            ControlKind::Choice => .live-choice role="radiogroup" aria-label=(control.label) {
                @for (index, value) in control.values.iter().enumerate() {
                    label {
                        input type="radio" name=(name) value=(index)
                            checked[index == control.initial] autocomplete="off";
                        (value.label)
                    }
                }
            },
            ControlKind::Field => label.live-field {
                b { (control.label) }
                input type="text" name=(name) value=(initial.text) maxlength=(FIELD_MAX)
                    autocomplete="off" autocapitalize="off" spellcheck="false";
            },
            ControlKind::Compare => {},
        }
    }
}
