//! A node's memory, connections and operating system.

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, details, .. }, root, effect, why|

    CONNECTIONS_REJECTED {
        problem sentence!("problem-rejected",
            "{node} has refused connections.", node = node.initial());
        cause MAXCLIENTS_OR_PROTECTED: sentence!("cause-rejected",
            "It had reached maxclients, or is in protected mode.");
        sign Info(
            &[("rejected_connections", Above(0))],
            risk(Problem::CONNECTIONS_REJECTED, "clients-in-production")
                .topic(Problem::MAXCLIENTS)
                .possible(Cause::MAXCLIENTS_OR_PROTECTED)
                .ask((
                    |_| message!("This shows how many clients it has now."),
                    Node("INFO clients"),
                )),
        );
    }

    SLOW_FORK {
        problem sentence!("problem-slow-fork",
            "The last fork has blocked {node} for {fork}.",
            node, fork = Arg::Millis(details.fork_ms));
        explains [TIMEOUT];
        advice SLOW_FORK: sentence!("advice-slow-fork",
            "Keep less data on each node, and turn transparent huge pages off. A fork that is \
             longer than the node timeout causes a failover.");
        sign Info(
            &[("latest_fork_usec", Above(1_000_000))],
            risk(Problem::SLOW_FORK, "memory").advice(Advice::SLOW_FORK),
        );
    }

    SWAPPED {
        problem sentence!("problem-swapped", "Part of the data of {node} is not in RAM.", node);
        explains [TIMEOUT];
        cause SWAP: sentence!("cause-swapped", "The system has moved it to swap, which is slow.");
        sign Info(
            &[("used_memory", Above(1 << 30)), ("mem_fragmentation_ratio", Below(1))],
            warning(Problem::SWAPPED, "memory").possible(Cause::SWAP).ask((
                |_| message!("Run this on its machine, and look at si and so."),
                Shell("vmstat 1 5"),
            )),
        );
    }

    KERNEL_TUNING {
        problem sentence!("problem-kernel-tuning", "A setting of the kernel slows {node}.", node);
        sign Log(rule(
            &[KernelTuning],
            risk(Problem::KERNEL_TUNING, "troubleshooting").advice(Advice::KERNEL),
        ));
    }

    SUPERVISION {
        problem sentence!("problem-supervision",
            "{node} cannot report to its service manager.", node = node.initial());
        advice SUPERVISED: sentence!("advice-supervised",
            "Match supervised, daemonize and pidfile to the unit that starts the server.");
        sign Log(rule(
            &[Supervision],
            risk(Problem::SUPERVISION, "troubleshooting").advice(Advice::SUPERVISED),
        ));
    }

    INTERNAL {
        problem sentence!("problem-internal",
            "{node} reports a failed system call, or a state that should not occur.",
            node = node.initial());
        advice REPORT: sentence!("advice-report",
            "Read the reason in the line. If it repeats, report it to the server's maintainers.");
        sign Log(rule(
            &[Internal],
            warning(Problem::INTERNAL, "troubleshooting").advice(Advice::REPORT),
        ));
    }

    SLOW_SCRIPT {
        problem sentence!("problem-slow-script", "A script has blocked {node} for seconds.", node);
        explains [TIMEOUT];
        sign Log(rule(
            &[SlowScript],
            warning(Problem::SLOW_SCRIPT, "transactions-and-scripts")
                .advice(Advice::SLOW_COMMAND)
                .ask(ASK_SLOWLOG),
        ));
    }

    NO_FILES {
        problem sentence!("problem-no-files", "{node} has refused clients.", node = node.initial());
        explains if effect.is_unspecific();
        cause NO_FILES: sentence!("cause-no-files",
            "It had as many open files as the system allows.");
        advice NO_FILES: sentence!("advice-no-files",
            "Raise ulimit -n, and look for leaked connections.");
        sign Log(
            rule(
                &[AcceptFailed],
                warning(Problem::NO_FILES, "clients-in-production")
                    .certain(Cause::NO_FILES)
                    .advice(Advice::NO_FILES),
            )
            .saying(&["Too many open files"]),
        );
    }

    TLS_CLIENTS {
        problem sentence!("problem-tls-clients", "Some connections to {node} fail in TLS.", node);
        explains [NO_CONNECTION];
        explains if effect.is_unspecific();
        cause PLAIN_AT_TLS: sentence!("cause-tls-mismatch",
            "Something connects to the TLS port without TLS. Sentinels and replicas use TLS only \
             with tls-replication yes in their own file; a health check needs --tls.");
        advice TLS_CLIENTS: sentence!("advice-tls-clients",
            "Check clients, replicas and health checks. With tls-auth-clients yes, each needs a \
             certificate.");
        const TLS_CLIENTS: Symptom = warning(Problem::TLS_CLIENTS, "security")
            .advice(Advice::TLS_CLIENTS)
            .ask((|_| message!("This shows what the node demands."), Node("CONFIG GET 'tls-*'")));
        sign Log(
            rule(&[AcceptFailed], TLS_CLIENTS.likely(Cause::PLAIN_AT_TLS))
                .saying(&["wrong version number", "unknown protocol"]),
        );
        sign Log(
            rule(&[AcceptFailed], TLS_CLIENTS.likely(Cause::TLS_MISMATCH))
                .saying(&["certificate", "unknown ca"]),
        );
    }

    HTTP {
        problem sentence!("problem-http",
            "{node} gets HTTP requests on its Redis port.", node = node.initial());
        cause HTTP: sentence!("cause-http",
            "A health check or a metrics scraper uses the wrong port.");
        advice HTTP: sentence!("advice-http", "Find the sender, and close the port to strangers.");
        sign Log(rule(
            &[Http],
            warning(Problem::HTTP, "security").possible(Cause::HTTP).advice(Advice::HTTP),
        ));
    }

    OVERCOMMIT {
        problem sentence!("problem-overcommit",
            "A snapshot can fail when memory is short: overcommit is off.");
        explains [NO_SNAPSHOT, MISCONF_RDB] if effect.doubt() > 1;
        advice OVERCOMMIT: sentence!("advice-overcommit",
            "Run sysctl vm.overcommit_memory=1 on the machine, and keep it set.");
        sign Log(rule(
            &[Overcommit],
            risk(Problem::OVERCOMMIT, "memory").advice(Advice::OVERCOMMIT),
        ));
    }

    FEW_FILES {
        problem sentence!("problem-few-files", "The limit of open files has reduced maxclients.");
        advice FEW_FILES: sentence!("advice-few-files", "Raise ulimit -n to maxclients plus 32.");
        sign Log(rule(
            &[FewFiles],
            risk(Problem::FEW_FILES, "clients-in-production").advice(Advice::FEW_FILES),
        ));
    }
}
