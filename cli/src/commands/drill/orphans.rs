//! Kills the descendants of a program that have left its process group, as daemons do. Only Linux
//! can find them: it makes them children of the nearest subreaper.

/// Kills and reaps the adopted processes when dropped.
pub struct Orphans {
    /// The children that this process had before, from a shell that called `exec`.
    #[cfg(target_os = "linux")]
    inherited: Vec<rustix::process::Pid>,
    /// The process groups of this process and of those children. The program has a group of its
    /// own, so an orphan in one of these descends from an inherited child.
    #[cfg(target_os = "linux")]
    foreign_groups: Vec<u32>,
}

#[cfg(not(target_os = "linux"))]
impl Orphans {
    pub fn adopt() -> Orphans {
        Orphans {}
    }
}

#[cfg(target_os = "linux")]
mod linux {
    use std::fs;
    use std::path::Path;

    use rustix::process::{self, Pid, Signal, WaitOptions};

    use super::Orphans;

    /// A process as `/proc` describes it.
    struct Process {
        pid: Pid,
        parent: u32,
        /// This is 0 if the group's leader is outside the PID namespace, as after `unshare --pid`.
        /// `getpgid` of rustix cannot return that value.
        group: u32,
    }

    impl Orphans {
        pub fn adopt() -> Orphans {
            // If this fails, the process groups are still killed.
            let _ = process::set_child_subreaper(Some(process::getpid()));

            let inherited = children().map(|child| child.pid).collect();
            let foreign_groups = children().chain(this_process()).map(|it| it.group).collect();
            Orphans { inherited, foreign_groups }
        }

        fn is_of_program(&self, child: &Process) -> bool {
            !self.inherited.contains(&child.pid) && !self.foreign_groups.contains(&child.group)
        }
    }

    impl Drop for Orphans {
        fn drop(&mut self) {
            let kill = |child: &Process| {
                process::kill_process(child.pid, Signal::KILL).is_ok()
                    && process::waitpid(Some(child.pid), WaitOptions::empty()).is_ok()
            };
            // Each round orphans the next generation.
            while children().filter(|child| self.is_of_program(child)).filter(kill).count() > 0 {}
        }
    }

    impl Process {
        fn read(folder: &Path) -> Option<Process> {
            // The format is `PID (NAME) STATE PARENT GROUP ...`, and NAME may contain anything.
            let stat = fs::read(folder.join("stat")).ok()?;
            let stat = String::from_utf8_lossy(&stat);
            let pid = Pid::from_raw(stat.split_once(' ')?.0.parse().ok()?)?;

            let mut numbers = stat.rsplit_once(')')?.1.split_whitespace().skip(1);
            let mut number = || numbers.next()?.parse().ok();
            Some(Process { pid, parent: number()?, group: number()? })
        }
    }

    /// Returns `None` if `/proc` belongs to another PID namespace, whose numbers mean nothing here.
    fn this_process() -> Option<Process> {
        Process::read(Path::new("/proc/self")).filter(|it| it.pid == process::getpid())
    }

    fn children() -> impl Iterator<Item = Process> {
        let entries = this_process().and_then(|_| fs::read_dir("/proc").ok());
        let all =
            entries.into_iter().flatten().flatten().filter_map(|it| Process::read(&it.path()));
        all.filter(|process| process.parent == std::process::id())
    }
}
