//! Tells a user without a Docker engine how to get one on their system.

use std::{env, fs};

/// The command that installs an engine, by a distribution's `ID` or `ID_LIKE` in os-release(5).
const INSTALL_COMMANDS: [(&str, &str); 4] = [
    ("debian", "sudo apt-get install docker.io"),
    ("fedora", "sudo dnf install moby-engine"),
    ("arch", "sudo pacman -S docker"),
    ("suse", "sudo zypper install docker"),
];

pub fn advice() -> String {
    advice_for(env::consts::OS, &fs::read_to_string("/etc/os-release").unwrap_or_default())
}

fn advice_for(os: &str, os_release: &str) -> String {
    if os == "macos" {
        return "install Docker Desktop and open it".to_owned();
    }

    let mut families = Vec::new();
    for line in os_release.lines() {
        if let Some(("ID" | "ID_LIKE", names)) = line.split_once('=') {
            families.extend(names.trim_matches(['"', '\'']).split(' '));
        }
    }

    // The relatives of RHEL name Fedora too, but lack its package.
    let known = INSTALL_COMMANDS.iter().find(|(family, _)| families.contains(family));
    match known {
        Some((_, command)) if !families.contains(&"rhel") => {
            format!("install and start it ({command}; sudo systemctl start docker)")
        }
        _ => "install and start it (https://docs.docker.com/engine/install/)".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_advice_is_for_the_users_system() {
        for (os, os_release, advice) in [
            ("macos", "", "Docker Desktop"),
            ("linux", "ID=ubuntu\nID_LIKE=debian\n", "apt-get"),
            ("linux", "ID=fedora\n", "dnf"),
            ("linux", "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n", "docs.docker.com"),
            ("linux", "ID=nixos\n", "docs.docker.com"),
        ] {
            assert!(advice_for(os, os_release).contains(advice), "{os_release}");
        }
    }
}
