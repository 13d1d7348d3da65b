//! Sentinels that cannot monitor their servers.

use hashslot_diagnosis::Advice as WhyAdvice;

use super::*;
use crate::symptoms::evidence::Kind::*;

records! {
    |Terms { node, peer, sentinel, details, .. }, root, effect, why|

    REBOOTED {
        problem sentence!("problem-rebooted",
            "{peer} has restarted as a master. If it had no data on its disk, its replicas are \
             empty too.", peer = peer.initial());
        cause QUICK_RESTART: sentence!("cause-quick-restart",
            "It was back within down-after-milliseconds, so no replica took over.");
        advice PERSISTENCE: sentence!("advice-persistence",
            "Run CONFIG SET appendonly yes, and change the file only after the rewrite: a restart \
             before that loses the data. Or let a replica take over before a master starts again.");
        const REBOOTED: Symptom = risk(Problem::REBOOTED, "restart-and-persistence")
            .certain(Cause::QUICK_RESTART)
            .advice(Advice::PERSISTENCE);
    }

    NOT_MONITORED {
        problem sentence!("problem-not-monitored",
            "{node} takes {peer} for down even while it runs.", node = sentinel.initial(), peer);
        explains [NO_MASTER];
        cause SENTINEL_PASSWORD: sentence!("cause-sentinel-password",
            "The servers want a password, and the Sentinel has none or another one (auth-pass)."),
            explains if stops_failover(root, effect);
        advice AUTH_PASS: WhyAdvice::AuthPass.sentence();
        const SENTINEL_PASSWORD: Symptom = warning(Problem::NOT_MONITORED, "sentinel")
            .likely(Cause::SENTINEL_PASSWORD)
            .remedy(Remedy::SetPassword)
            .advice(Advice::AUTH_PASS)
            .ask((|_| message!("If this answers NOAUTH, the master is running."), Peer("PING")));
    }

    SENTINELS_CONFUSED {
        problem sentence!("problem-sentinels-confused",
            "{node} cannot tell the other Sentinels apart.", node = sentinel.initial());
        cause SAME_SENTINEL_ID: sentence!("cause-same-sentinel-id",
            "Two Sentinels have the same myid, as after a copy of a used sentinel.conf."),
            explains if lacks_votes(effect)
                || is_before_promotion(effect)
                || effect.has_cause(&[Cause::SENTINELS_APART]);
        cause SAME_SENTINEL_ADDRESS: sentence!("cause-same-sentinel-address",
            "Several Sentinels announce one address, as behind NAT or a proxy, or each restart \
             gives one a new id.");
        cause ANY_ADDRESS: sentence!("cause-any-address",
            "They announce 0.0.0.0, which is the address of no machine.");
        advice NO_ANY_ADDRESS: sentence!("advice-no-any-address",
            "Remove sentinel announce-ip, or set it to the address of each Sentinel's machine.");
        advice SENTINEL_ID: sentence!("advice-sentinel-id",
            "Give each Sentinel its own file, without a copied myid, and its own sentinel \
             announce-ip. Keep that file across restarts.");
        sign Open(Alternatives {
            ends: &[Started],
            rules: &[rule(
                &[AddressSwitch],
                warning(Problem::SENTINELS_CONFUSED, "sentinel")
                    .certain(Cause::ANY_ADDRESS)
                    .advice(Advice::NO_ANY_ADDRESS),
            )
            .saying(&[" 0.0.0.0 "]), rule(
                &[AddressSwitch],
                warning(Problem::SENTINELS_CONFUSED, "sentinel")
                    .possible(Cause::SAME_SENTINEL_ID)
                    .or(&[Cause::SAME_SENTINEL_ADDRESS])
                    .advice(Advice::SENTINEL_ID)
                    .ask((
                        |_| message!("This shows their ids and addresses."),
                        Sentinel("SENTINELS"),
                    )),
            )
            .times(3)],
        });
    }

    SCRIPT_FAILED {
        problem sentence!("problem-sentinel-script",
            "A script of {node} fails or hangs.", node = sentinel);
        advice SENTINEL_SCRIPT: sentence!("advice-sentinel-script",
            "Run the script by hand, as the Sentinel's user.");
        sign Open(Alternatives {
            ends: &[],
            rules: &[rule(
                &[ScriptFailed],
                warning(Problem::SCRIPT_FAILED, "sentinel").advice(Advice::SENTINEL_SCRIPT),
            )],
        });
    }

    INSTANCE_DOWN {
        problem match details.is_peer_sentinel {
            true => sentence!("problem-instance-down",
                "The Sentinel {peer} does not answer.", peer),
            false => sentence!("problem-instance-down",
                "The replica {peer} does not answer.", peer),
        };
        cause OLD_INSTANCE: sentence!("cause-old-instance",
            "It was removed or has a new address. A Sentinel never forgets the old one.");
        cause REPLICAS_UNREACHABLE: sentence!("cause-replicas-unreachable",
            "The replica has never answered at the address that its master lists. That address is \
             one of NAT or a proxy, or the replica's bind, firewall or password keeps the Sentinel \
             out."),
            explains if lacks_replica(root, effect) || is_before_promotion(effect);
        const INSTANCE_DOWN: Symptom = warning(Problem::INSTANCE_DOWN, "sentinel")
            .possible(Cause::NODE_DOWN)
            .or(&[Cause::FIREWALL, Cause::OLD_INSTANCE])
            .ask((|_| message!("Run this on the Sentinel's machine."), Peer("PING")));
        const REPLICA_UNREACHABLE: Symptom = INSTANCE_DOWN
            .likely(Cause::REPLICAS_UNREACHABLE)
            .or(&[])
            .advice(Advice::REPLICA_ANNOUNCE);
    }

    TILT {
        problem sentence!("problem-tilt",
            "{node} is in TILT mode, in which it starts no failover.", node = node.initial());
        cause TILT: sentence!("cause-tilt",
            "Its process stood still for two seconds, or its clock has jumped.");
        advice TILT: sentence!("advice-tilt",
            "TILT ends after 30 quiet seconds. Look for a CPU limit, a slow disk or slow DNS.");
        const TILT: Symptom =
            warning(Problem::TILT, "sentinel").certain(Cause::TILT).advice(Advice::TILT);
        sign Info(&[("sentinel_tilt", Is("1"))], TILT);
        sign Open(Alternatives { ends: &[TiltOver, Started], rules: &[rule(&[Tilt], TILT)] });
    }

    PAST_TILT {
        problem sentence!("problem-past-tilt",
            "{node} has been in TILT mode, in which it starts no failover.", node = node.initial());
        const PAST_TILT: Symptom = Symptom {
            cause: TILT.cause,
            advice: TILT.advice,
            ..risk(Problem::PAST_TILT, "sentinel")
        };
    }

    UNRESOLVED {
        problem sentence!("problem-unresolved",
            "{node} cannot resolve a hostname.", node = sentinel.initial());
        explains [NO_MASTER, TILT, PAST_TILT];
        becomes STALLED_BY_DNS if effect.is(&[Problem::TILT, Problem::PAST_TILT]);
        cause SLOW_DNS: sentence!("cause-slow-dns",
            "A Sentinel stands still while it looks up a name. Slow look-ups of missing names put \
             it into TILT, in which it starts no failover."),
            explains if is_before_promotion(effect) || effect.is(&[Problem::INSTANCE_DOWN]);
        cause NO_RESOLVE_HOSTNAMES: sentence!("cause-no-resolve-hostnames",
            "Since Redis 6.2, a Sentinel accepts a hostname only with resolve-hostnames yes."),
            explains if is_refused_name(root, effect);
        cause UNRESOLVED: sentence!("cause-unresolved",
            "The name has no address while its pod is down, or resolve-hostnames is no."),
            explains if is_before_promotion(effect) || effect.is(&[Problem::INSTANCE_DOWN]);
        advice FAST_DNS: sentence!("advice-fast-dns",
            "Use addresses or names that exist while a pod is down, and a short timeout for DNS.");
        advice UNRESOLVED: sentence!("advice-unresolved",
            "Set sentinel resolve-hostnames yes, and use names that always resolve.");
        const HOSTNAME: Symptom = risk(Problem::UNRESOLVED, "sentinel")
            .likely(Cause::NO_RESOLVE_HOSTNAMES)
            .advice(Advice::UNRESOLVED)
            .ask((|_| message!("This shows its version."), Shell("redis-sentinel --version")));
        /// A name that does not resolve, in a log that also shows TILT.
        const STALLED_BY_DNS: Symptom = warning(Problem::UNRESOLVED, "sentinel")
            .likely(Cause::SLOW_DNS)
            .advice(Advice::FAST_DNS)
            .ask((
                |_| message!("This shows how long a look-up takes."),
                Shell("time getent hosts NAME"),
            ));
        sign Open(Alternatives {
            ends: &[Started, Up, Switched],
            rules: &[rule(
                &[Unresolved],
                warning(Problem::UNRESOLVED, "sentinel")
                    .possible(Cause::UNRESOLVED)
                    .advice(Advice::UNRESOLVED)
                    .ask((
                        |_| message!("This shows the setting."),
                        Node("SENTINEL CONFIG GET resolve-hostnames"),
                    )),
            )],
        });
    }

    SENTINEL_CONF {
        problem sentence!("problem-sentinel-conf",
            "{node} cannot save what it learns.", node = node.initial());
        explains [CONFIG_NOT_SAVED];
        cause SENTINEL_CONF: sentence!("cause-sentinel-conf",
            "Its user may not write its configuration file and that file's folder.");
        cause MOUNTED_FILE: sentence!("cause-sentinel-conf",
            "Its configuration file is mounted alone, so it cannot replace it. After a restart it \
             knows only the old master.");
        advice SENTINEL_CONF: sentence!("advice-sentinel-conf",
            "Copy the file into a folder that the server may write. Mount the folder, not the \
             file.");
        const NOT_SAVED: Symptom =
            warning(Problem::SENTINEL_CONF, "sentinel").advice(Advice::SENTINEL_CONF);
        sign Open(Alternatives {
            ends: &[Ready],
            rules: &[
                rule(
                    &[SentinelConf],
                    NO_START
                        .lesson("sentinel")
                        .certain(Cause::SENTINEL_CONF)
                        .advice(Advice::SENTINEL_CONF),
                )
                .saying(&["Exiting"]),
                rule(&[SentinelConf], NOT_SAVED.certain(Cause::MOUNTED_FILE))
                    .saying(&["resource busy"]),
                rule(&[SentinelConf], NOT_SAVED.certain(Cause::SENTINEL_CONF))
                    .saying(&["Permission", "Read-only"]),
                rule(&[SentinelConf], NOT_SAVED),
            ],
        });
    }
}
