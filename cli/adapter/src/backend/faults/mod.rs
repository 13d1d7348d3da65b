//! Network faults between real nodes: partitions by firewall, and slow or lossy links by proxy.

pub(crate) mod firewall;
pub(crate) mod links;
