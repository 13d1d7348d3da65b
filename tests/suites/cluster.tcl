# Runs one file of `tests/cluster` of Redis 7.0.15. measure.py starts it in the root of that tree:
#
#     tclsh cluster.tcl NAME [CONTROL_PORT]
#
# With CONTROL_PORT, the nodes are the 20 of a running `hashslot serve`. Without it, the harness
# starts real servers. The harness and the tests are read unmodified, but this file replaces the
# procedures with which they start, signal and stop processes.
#
# It prints a line for each test: `[ok]` or `[failed]`, and its description.

package require Tcl 8.6
fconfigure stdout -buffering line

namespace eval runner {
    lassign $::argv file control_port
    variable replaced {}
    # The port of the node that each log file belongs to.
    variable log_ports {}
    variable paused {}
    # A simulated node's PID is this plus its port. No process of Linux has such a PID, so a signal
    # that escapes this file reaches nobody.
    variable pid_base 90000000
}

proc runner::report {kind description} {
    puts "\[$kind\] [string range [string map {\n " " \r ""} $description] 0 300]"
}

# Defines a procedure that wins over the harness's later definition of the same name.
proc override {name arguments body} {
    lappend runner::replaced $name
    tcl_proc ::$name $arguments $body
}
rename proc tcl_proc
tcl_proc proc {name arguments body} {
    if {$name ni $runner::replaced} {uplevel 1 [list tcl_proc $name $arguments $body]}
}

# ---- The HTTP API of the served cluster ----

# The package `http` would run the event loop in the middle of a test.
proc runner::request {method path {body ""}} {
    set socket [socket 127.0.0.1 $runner::control_port]
    fconfigure $socket -translation binary
    puts -nonewline $socket [join [list \
        "$method $path HTTP/1.1" "Host: 127.0.0.1:$runner::control_port" "Connection: close" \
        "Content-Type: application/json" "Content-Length: [string length $body]" "" $body] \r\n]
    flush $socket

    set response [read $socket]
    close $socket
    string range $response [string first "\r\n\r\n" $response]+4 end
}

proc runner::step {line} {
    set response [runner::request POST /api/do "{\"line\":\"\$ $line\"}"]
    if {![string match {*"refused":false*} $response]} {error "hashslot refused `$line`: $response"}
    return $response
}

proc runner::is_alive {port} {
    regexp "\"port\":$port,.*?\"truth\":\"(\\w+)\"" [runner::request GET /api/status] -> state
    expr {$state in {Running Paused}}
}

proc runner::write_log {path} {
    set response [runner::step "log [dict get $runner::log_ports $path]"]
    set log [open $path w]
    foreach {- line} [regexp -all -inline {"((?:[^"\\]|\\.)*)"} $response] {
        if {$line ni {printed refused}} {puts $log [string map {\\\" \" \\\\ \\} $line]}
    }
    close $log
}

# ---- What the tests do to processes ----

proc runner::signal {port signal} {
    set is_paused [dict exists $runner::paused $port]
    switch -glob -- $signal {
        -0 {}
        *STOP {
            if {!$is_paused} {runner::step "pause $port"}
            dict set runner::paused $port 1
        }
        *CONT {
            if {$is_paused} {runner::step "resume $port"}
            dict unset runner::paused $port
        }
        *KILL - *SEGV {
            dict unset runner::paused $port
            runner::step "kill $port"
        }
        default {
            runner::signal $port -CONT
            runner::step "terminate $port"
        }
    }
}

# Stands in for `exec`. It turns `kill` and `ps` into steps, and writes a log before it is read.
proc runner::exec {args} {
    set port ""
    foreach word $args {
        if {[dict exists $runner::log_ports $word]} {runner::write_log $word}
        if {[string is entier -strict $word] && $word > $runner::pid_base} {
            set port [expr {$word - $runner::pid_base}]
        }
    }

    set program [lindex $args 0]
    if {$port eq "" && $program eq "kill"} {error "`$args` names no simulated node"}
    if {$port eq "" || $program ni {kill ps}} {return [uplevel 1 [list tcl_exec {*}$args]]}

    if {![runner::is_alive $port]} {error "no such process"}
    if {$program eq "kill"} {runner::signal $port [lindex $args 1]}
    return ""
}

# Wraps each command of the suite's client.
proc runner::dispatch {id method args} {
    set reply [uplevel 1 [list ::redis::harness_dispatch $id $method {*}$args]]

    # Tests send signals to the `process_id` of INFO, which could be that of a real process.
    if {[string equal -nocase $method info] && [regexp {tcp_port:(\d+)} $reply -> port]} {
        regsub {process_id:\d+} $reply process_id:[expr {$runner::pid_base + $port}] reply
    }
    return $reply
}

# ---- The harness ----

# Unlike the harness, this goes on after a failure. Later failures may be mere consequences.
override test {description code} {
    if {[catch {uplevel 1 $code}] == 1} {
        puts $::errorInfo
        runner::report failed $description
    } else {
        runner::report ok $description
    }
}

override run_tests {} {
    if {$runner::control_port ne ""} {
        rename ::redis::__dispatch__ ::redis::harness_dispatch
        interp alias {} ::redis::__dispatch__ {} runner::dispatch
    }
    if {[catch {source ../tests/$runner::file.tcl} why] == 1} {
        puts $::errorInfo
        runner::report failed "(outside a test) $why"
    }
}

if {$runner::control_port ne ""} {
    rename exec tcl_exec
    interp alias {} exec {} runner::exec

    override spawn_instance {type first_port count args} {
        for {set index 0} {$index < $count} {incr index} {
            set port [expr {$first_port + $index}]
            file mkdir ${type}_$index
            dict set runner::log_ports ${type}_$index/log.txt $port

            set link [redis 127.0.0.1 $port]
            $link reconnect 1
            lappend ::${type}_instances [dict create pid [expr {$runner::pid_base + $port}] \
                host 127.0.0.1 port $port plaintext-port 0 link $link]
        }
    }

    override exec_instance {type folder config} {
        set port [dict get $runner::log_ports $folder/log.txt]
        runner::step "restart $port"
        expr {$runner::pid_base + $port}
    }

    override cleanup {} {}
}

set argv {}
source tests/cluster/run.tcl
