//! The keys of a Compose file and the types of their values, as far as the doctor reads them.

use super::yaml::{Node, Value};

const SECTIONS: &str = "version name include services networks volumes secrets configs models";
/// The keys of a service that change none of the facts in a `Deployment`.
const IRRELEVANT: &str = "annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent \
    cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus cpuset develop devices dns dns_opt \
    dns_search domainname expose extends group_add init ipc label_file labels \
    log_driver log_opt logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit \
    oom_kill_disable oom_score_adj pid pids_limit platform privileged pull_policy read_only \
    runtime security_opt shm_size stdin_open stop_grace_period sysctls tty ulimits user \
    userns_mode";
/// The other keys of a service whose types are not checked.
const UNCHECKED: &str = "build cpu_rt_period cpu_rt_runtime credential_spec deploy \
    device_cgroup_rules env_file external_links gpus isolation models post_start pre_start \
    pre_stop provider pull_refresh_after scale storage_opt tmpfs use_api_socket uts volumes_from";

pub fn is_irrelevant(key: &str) -> bool {
    is_listed(key, IRRELEVANT)
}

/// Whether `key` is an extension or in `list`. Case matters to Compose.
fn is_listed(key: &str, list: &str) -> bool {
    key.starts_with("x-") || list.split(' ').any(|known| known == key)
}

/// The first key for which Compose refuses the file, in whichever service.
pub fn violation(root: &Node) -> Option<&Node> {
    let mut sections = root.entries().iter();
    let section = sections.find(|(key, _)| !is_listed(key.text().unwrap_or_default(), SECTIONS));

    let services = root.get("services").map_or(&[][..], Node::entries);
    let mut entries = services.iter().flat_map(|(_, service)| service.entries());
    let entry = entries.find(|(key, value)| !is_valid(key.text().unwrap_or_default(), value));
    section.or(entry).map(|(key, _)| &**key)
}

fn is_valid(key: &str, node: &Node) -> bool {
    let is_list = matches!(node.value, Value::Sequence(_));
    let is_mapping = matches!(node.value, Value::Mapping(_));
    let has_strings = is_list && node.items().iter().all(|item| item.is_string());
    let is_null = matches!(node.value, Value::Null);
    match key {
        _ if node.replaces && is_null => true,
        "image" | "container_name" | "hostname" | "working_dir" | "network_mode" | "restart"
        | "stop_signal" => node.is_string(),
        "command" | "entrypoint" => is_null || node.is_string() || has_strings,
        "ports" | "volumes" | "configs" | "secrets" => is_list,
        "profiles" | "links" => has_strings,
        "environment" | "networks" | "extra_hosts" => is_mapping || has_strings,
        "depends_on" => {
            let mut options = node.entries().iter().map(|(_, options)| options);
            has_strings || is_mapping && options.all(|options| options.get("condition").is_some())
        }
        "healthcheck" => is_mapping,
        _ => is_irrelevant(key) || is_listed(key, UNCHECKED),
    }
}
