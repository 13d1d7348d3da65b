//! The front matter that configures every node: the redis.conf in `config`, and `address`.

use hashslot_base::SimDuration;
use hashslot_node::{Config, Profile, Switch, Version};
use hashslot_sim::Setup;
use hashslot_sim::step::NodeAddress;

use super::diagnostic::Diagnostics;
use super::front_matter::{FrontMatter, Stage, report_invalid};
use super::settings::{Located, Settings, SettingsError};

/// Validates the `config` text, applies its `cluster-node-timeout` to `stage`, and returns the
/// text.
pub(super) fn read(
    text: Option<Located<String>>,
    stage: Option<&mut Stage>,
    version: Version,
    diagnostics: &mut Diagnostics,
) -> String {
    let Some((text, stage)) = text.zip(stage) else { return String::new() };
    let mut config = Config { node_timeout_ms: stage.node_timeout.millis(), ..Config::default() };
    match config.load_for(&Profile::of(version), &text.value) {
        Ok(_) => stage.node_timeout = SimDuration::from_millis(config.node_timeout_ms),
        Err(error) => {
            let key = diagnostics.lines().iter().position(|line| line.starts_with("config"));
            let line = key.unwrap_or_default() + 1 + error.line;
            diagnostics.add_line(line, "this line of `config` cannot be used", &error.message);
        }
    }
    let setup = Setup {
        masters: 0,
        empty: stage.node_count(),
        address: stage.address,
        config,
        ..Setup::default()
    };
    if let Some(help) = setup.cluster_port_error() {
        let line = diagnostics.lines().iter().position(|line| line.contains("cluster-port"));
        diagnostics.add_line(line.unwrap_or(0) + 1, "this line of `config` cannot be used", help);
    }
    text.value
}

/// Parses `address` in the front matter's cluster settings, and reports an invalid value.
pub(super) fn read_address(
    settings: &mut Settings,
    diagnostics: &mut Diagnostics,
) -> Result<Option<NodeAddress>, SettingsError> {
    let Some(written) = settings.text("address")? else { return Ok(None) };
    let address = NodeAddress::parse_first(&written.value);
    if let Err(help) = address {
        let message = format!("`{}` cannot be the address of the first node", written.value);
        report_invalid(&written, &message, help, diagnostics);
    }
    Ok(address.ok())
}

impl FrontMatter {
    /// Applies [`FrontMatter::config`] to `config` and returns the directives that have no effect.
    pub fn configure(&self, config: &mut Config) -> Vec<String> {
        config.load_for(&Profile::of(self.version), &self.config).unwrap_or_default()
    }

    /// Returns a note listing the `config` directives that have no effect, if there are any.
    pub fn config_note(&self) -> Option<String> {
        let mut config = Config::default();
        if self.cluster.is_standalone || self.cluster.sentinels > 0 {
            config.cluster_enabled = Switch::No;
        }
        Config::note_on(&self.configure(&mut config))
    }
}
