//! Argument values for geo commands.

use super::ArgValues;

#[rustfmt::skip]
const NAMES: &[&str] = &[
    "Palermo", "Catania", "Roma", "Napoli", "Berlin", "Praha", "Wien", "Oslo", "Lima",
    "Quito", "Nome", "Suva", "Apia", "Baku", "Doha", "Kiel", "Linz", "Bern", "Genf", "Graz",
    "Lyon", "Nice", "Metz", "Brno", "Gent", "Cork", "Bath", "York", "Rhodos", "Samos", "Kos",
    "Naxos", "Paros", "Delphi", "Sparta", "Korinth", "Troja", "Petra", "Tyros", "Sidon",
    "Jaffa", "Akko", "Gaza", "Kairo", "Tunis", "Rabat", "Fes", "Oran", "Dakar", "Lagos",
    "Accra", "Lome", "Kano", "Juba", "Goma", "Arusha", "Moroni", "Male", "Galle", "Pune",
    "Agra", "Delhi", "Lahore", "Kabul", "Herat", "Xian", "Ulan", "Seoul", "Busan", "Kobe",
    "Nara", "Osaka", "Tokio", "Manila", "Cebu", "Davao", "Hanoi", "Hue", "Perth", "Darwin",
    "Hobart", "Cairns", "1", "10", "-7", "007", "ß", "",
    "a name that is longer than the sixty-four bytes that a small sorted set may hold in a member",
];

/// Longitudes: most are close together, some are at the limits, and a few are invalid.
#[rustfmt::skip]
const LONGITUDES: &[&str] = &[
    "13.361389", "15.087269", "12.758489", "17.241510", "13.5", "13.361", "14", "15", "15.0872",
    "16.0001", "12", "13.361389", "15.087269", "14.25", "13.75", "-5", "0", "-0", "2.2945",
    "-73.9857", "139.6917", "151.2093", "179.9999", "-179.9999", "180", "-180", "90", "-90",
    "1e-9", "+10", "100.5", "-122.27652", "180.00001", "inf", "x",
];

#[rustfmt::skip]
const LATITUDES: &[&str] = &[
    "38.115556", "37.502669", "38.788135", "38.1155", "37.5", "38", "37", "37.502", "38.9",
    "38.115556", "37.502669", "37.75", "38.25", "0", "48.8584", "-33.8688", "35.6895", "66.1",
    "-66.1", "80.5", "-80.5", "85.05", "-85", "85.05112878", "-85.05112878", "1e-9", "45", "-45",
    "10.25", "37.805186", "85.06", "",
];

/// Distances, in any unit.
#[rustfmt::skip]
const LENGTHS: &[&str] = &[
    "200", "100", "50", "400", "300", "250", "200000", "100000", "5000", "1", "0", "0.001", "1000",
    "3000", "6000", "10000", "20015", "2e7", "1e300", "inf", "166.2742", "166274.1516", "-0",
    "-1", "x",
];

const UNITS: &[&str] =
    &["m", "km", "km", "km", "KM", "km", "ft", "mi", "Mi", "M", "FT", "km", "km", "yd"];

const COUNTS: &[&str] =
    &["1", "2", "3", "4", "5", "8", "10", "12", "20", "25", "40", "9223372036854775807", "0", "x"];

pub const ARG_VALUES: ArgValues = ArgValues {
    keys: &["g", "g", "f"],
    values: &[
        ("member", NAMES),
        ("member1", NAMES),
        ("member2", NAMES),
        ("longitude", LONGITUDES),
        ("latitude", LATITUDES),
        ("radius", LENGTHS),
        ("width", LENGTHS),
        ("height", LENGTHS),
        ("unit", UNITS),
        ("M|KM|FT|MI", UNITS),
        ("count", COUNTS),
    ],
    comparisons: &[],
};
