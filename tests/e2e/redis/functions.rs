//! Compares the scripting and function commands, and the Lua libraries available to both, as in
//! [`super::scripts`].

use super::scripts::compare;

/// Scripting and function commands, run in order.
#[rustfmt::skip]
const CALLS: &[&[&str]] = &[
    &[
        "eval",
        "redis.call('del','k1') redis.call('rpush','k1',1,2,3) return \
         redis.call('lrange','k1',0,-1)",
        "0",
    ],
    &[
        "eval",
        "redis.call('del','k1') redis.call('hset','k1','a',1,'b',2) return \
         redis.call('hgetall','k1')",
        "0",
    ],
    &["eval", "return 1", "x"],
    &["eval", "return 1", "-1"],
    &["eval", "return 1", "3", "a"],
    &["evalsha", "abc", "0"],
    &["evalsha", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "0"],
    &["evalsha", "E0E1F9FABFC9D4800C877A703B823AC0578FF8DB", "0"],
    &["evalsha", "0000000000000000000000000000000000000000", "0"],
    &["eval_ro", r#"return redis.call("set","a","b")"#, "0"],
    &["eval_ro", r#"return redis.call("get","a")"#, "0"],
    &["eval_ro", r#"return redis.call("publish","a","b")"#, "0"],
    &["script", "load", "return 7"],
    &["script", "load", "return 7 7"],
    &["script", "exists", "8b9a5a8f7d1a8a1b0d6c", "0b2b2f1d"],
    &["script", "flush", "x"],
    &["script", "flush", "async"],
    &["script", "kill"],
    &["script", "debug", "x"],
    &["script", "debug", "no"],
    &["script", "nosuch"],
    &["script", "load"],
    &["evalsha", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "0"],
    &["script"],
    &["command", "info", "eval"],
    &["command", "getkeys", "eval", "x", "2", "a", "b", "c"],
    &[
        "eval",
        "return cjson.encode(cjson.decode('{\"a\":[1,2,{\"b\":null}],\"c\":\"\\\\u00e9\\\\ud83d\\\
         \\ude00\"}'))",
        "0",
    ],
    &[
        "eval",
        "cjson.encode_invalid_numbers(true) local r=cjson.encode({1/0,0/0}) \
         cjson.encode_invalid_numbers(false) return r",
        "0",
    ],
    &[
        "eval",
        "cjson.encode_invalid_numbers('null') local r=cjson.encode({1/0,0/0}) \
         cjson.encode_invalid_numbers(false) return r",
        "0",
    ],
    &[
        "eval",
        "cjson.encode_number_precision(3) local r=cjson.encode(math.pi) \
         cjson.encode_number_precision(14) return r",
        "0",
    ],
    &[
        "eval",
        "cjson.encode_sparse_array(true) local r=cjson.encode({[1]=1,[30]=3}) \
         cjson.encode_sparse_array(false) return r",
        "0",
    ],
    &[
        "eval",
        "return cjson.encode(cjson.decode('{\"name\":\"x\",\"age\":30,\"tags\":[\"a\",\"b\"],\"ne\
         sted\":{\"k\":\"v\",\"z\":1.5}}'))",
        "0",
    ],
    &[
        "eval",
        "return {bit.tobit(2^32+5),bit.bnot(0),bit.band(255,15,7),bit.bor(1,2,4),bit.bxor(5,1),bi\
         t.lshift(1,31),bit.rshift(-1,4),bit.arshift(-16,2),bit.rol(0x12345678,8),bit.ror(0x123456\
         78,8),bit.bswap(0x12345678),bit.tobit(1.5),bit.tobit(2.5),bit.tobit(-1.5)}",
        "0",
    ],
    &[
        "eval",
        "return {bit.tohex(255),bit.tohex(255,4),bit.tohex(255,-4),bit.tohex(255,0),bit.tohex(-1,\
         20)}",
        "0",
    ],
    &[
        "eval",
        "return cmsgpack.pack(1,-1,127,128,255,256,65535,65536,2^32,2^40,-32,-33,-128,-129,-32768\
         ,-32769,-2^31,-2^31-1,1.5,0.1,2^63,2^64,1/0)",
        "0",
    ],
    &[
        "eval",
        "return {cmsgpack.unpack(cmsgpack.pack(1,-1,127,128,255,256,65535,65536,2^32,2^40,-32,-33\
         ,-128,-129,-32768,-32769,-2^31,-2^31-1,'x',true))}",
        "0",
    ],
    &[
        "eval",
        "return tostring(cmsgpack.unpack(cmsgpack.pack(0.1)))..tostring(cmsgpack.unpack(cmsgpack.\
         pack(1.5)))",
        "0",
    ],
    &[
        "eval",
        "return string.format('%c%c',65,66)..string.format('%5s%%','x')..string.format('%q','a\\n\
         b')",
        "0",
    ],
    &["function", "flush"],
    &[
        "function",
        "load",
        "#!lua name=a\nlocal x = tostring(1)\nredis.register_function(\"f\", function(k,a) \
         return {k,a} end)",
    ],
    &[
        "function",
        "load",
        "#!lua name=a\nredis.register_function(\"f\", function(k,a) return {k,a} end)",
    ],
    &["fcall", "f", "1", "x", "y"],
    &[
        "function",
        "load",
        "#!lua name=b\nredis.register_function(\"g\", function(k,a) return x \
         end)\nredis.register_function{function_name=\"h\", callback=function(k,a) return \
         redis.call(\"set\",\"x\",1) end, description=\"desc\", flags={\"no-writes\"}}",
    ],
    &["fcall", "g", "0"],
    &["fcall", "h", "0"],
    &["fcall_ro", "f", "0"],
    &["fcall_ro", "h", "0"],
    &[
        "function",
        "load",
        "#!lua name=a\nredis.register_function(\"f\", function(k,a) return {k,a} end)",
    ],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function(\"f\", function(k,a) return {k,a} end)",
    ],
    &["function", "load", "#!lua name=c\nredis.register_function(\"f2\", 1)"],
    &["function", "load", "#!lua name=c\nredis.register_function(\"f-2\", function() end)"],
    &["function", "load", "#!lua name=c\nredis.register_function(\"f2\")"],
    &["function", "load", "#!lua name=c\nredis.register_function()"],
    &["function", "load", "#!lua name=c\nredis.register_function({})"],
    &["function", "load", "#!lua name=c\nredis.register_function{function_name=\"x\"}"],
    &["function", "load", "#!lua name=c\nredis.register_function{callback=function() end}"],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function{function_name=function() end, \
         callback=function() end}",
    ],
    &["function", "load", "#!lua name=c\nredis.register_function{function_name=\"x\", callback=1}"],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function{function_name=\"x\", callback=function() end, \
         flags=1}",
    ],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function{function_name=\"x\", callback=function() end, \
         flags={\"bad\"}}",
    ],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function{function_name=\"x\", callback=function() end, \
         bad={\"bad\"}}",
    ],
    &["function", "load", "#!lua name=c\nredis.register_function{[1]=\"x\"}"],
    &[
        "function",
        "load",
        "#!lua name=c\nredis.register_function(\"x\", function() end) \
         redis.register_function(\"x\", function() end)",
    ],
    &["function", "load", "#!lua name=c\n"],
    &["function", "load", "#!lua name=c\nx = = 1"],
    &["function", "load", "#!lua name=c\nx = 1"],
    &["function", "load", "#!lua name=c\nredis.call(\"ping\")"],
    &["function", "load", "#!lua name=c\nerror(\"boo\")"],
    &["function", "load", "#!lua name=c\nerror({err=\"boo\"})"],
    &["function", "load", "#!lua name=c\nlocal t = nil\nt.x = 1"],
    &["function", "load", "#!lua name=c"],
    &["function", "load", "#!lua\n"],
    &["function", "load", "#!lua name=c name=d\n"],
    &["function", "load", "#!lua bad=c\n"],
    &["function", "load", "#!lua name=a-b\n"],
    &["function", "load", "#!py name=c\n"],
    &["function", "load", "return 1"],
    &["function", "load", "bad", "x"],
    &[
        "function",
        "load",
        "replace",
        "#!lua name=a\nredis.register_function(\"f\", function(k,a) return \
         redis.call(\"incr\",\"n\") end)",
    ],
    &["fcall", "f", "0"],
    &["fcall", "f", "x"],
    &["fcall", "f", "5", "a"],
    &["fcall", "f", "-1", "a"],
    &["fcall", "nof", "0"],
    &["function", "list", "libraryname", "a"],
    &["function", "list", "libraryname", "a", "withcode"],
    &["function", "list", "libraryname", "nox*"],
    &["function", "list", "bad"],
    &["function", "list", "libraryname"],
    &["function", "stats"],
    &["function", "delete", "nox"],
    &["function", "delete", "a"],
    &["fcall", "f", "0"],
    &["function", "dump"],
    &["function", "restore", "bad"],
    &["fcall", "err1", "0"],
    &["fcall", "err2", "0"],
    &["fcall", "err3", "0"],
    &["fcall", "err4", "0"],
    &["fcall", "err5", "0"],
    &["fcall", "err6", "0"],
    &["fcall", "err7", "0"],
    &["fcall", "err8", "0"],
    &["fcall", "err9", "0"],
    &[
        "function",
        "load",
        "#!lua name=z\nlocal n = 0\nredis.register_function(\"cnt\", function(k,a) n = n + 1 \
         return n end)",
    ],
    &["fcall", "cnt", "0"],
    &["function", "flush", "bad"],
    &["function", "flush", "sync", "x"],
];

#[test]
fn commands_for_scripts_and_functions_answer_as_on_the_real_server() {
    compare(CALLS.iter().map(|call| call.to_vec()));
}
