//! The macros that make messages, and check their parameters at compile time.

/// Makes a [`Message`](crate::Message) from a whole English sentence and its arguments.
///
/// An argument is `name = value`, or the name of a variable. It is borrowed, and must implement
/// [`ToArg`](crate::ToArg). A label that has another meaning elsewhere names its own:
/// `message!(context "URL": "Link")`.
#[macro_export]
macro_rules! message {
    (context $context:literal: $text:literal) => {{
        const _: () = $crate::template::check(&[$text], &[]);
        $crate::Message::from_context_macro($context, $text)
    }};
    ($text:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        const _: () = $crate::template::check(&[$text], &[$(stringify!($name)),*]);
        $crate::Message::from_macro($text, vec![$($crate::named_arg!($name $(= $value)?)),*])
    }};
}

/// Like [`message!`], with one sentence for a count of 1 and one for any other count. Both may use
/// `{count}`.
#[macro_export]
macro_rules! plural {
    ($count:expr, $one:literal, $other:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        const _: () = $crate::template::check(&[$one, $other], &[$(stringify!($name)),*]);
        let args = vec![$($crate::named_arg!($name $(= $value)?)),*];
        $crate::Message::from_plural_macro([$one, $other], $count, args)
    }};
}

/// Like [`message!`], with a stable key before the text. Makes a [`Sentence`](crate::Sentence).
#[macro_export]
macro_rules! sentence {
    ($key:literal, $($message:tt)+) => {
        $crate::Sentence::keyed($key, $crate::message!($($message)+))
    };
}

/// Marks a string constant for translation, like gettext's `N_`, and returns it unchanged. Pass the
/// constant to [`Message::plain`](crate::Message::plain) to make a message.
#[macro_export]
macro_rules! translatable {
    ($text:literal) => {{
        const _: () = $crate::template::check(&[$text], &[]);
        $text
    }};
}

#[doc(hidden)]
#[macro_export]
macro_rules! named_arg {
    ($name:ident) => {
        $crate::named_arg!($name = $name)
    };
    ($name:ident = $value:expr) => {
        (::std::borrow::Cow::Borrowed(stringify!($name)), $crate::ToArg::to_arg(&$value))
    };
}
