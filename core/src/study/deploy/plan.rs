//! What is to be built: the same for every kind of file.

use super::shape::Shape;
use crate::node::Version;

use super::secrets::Secrets;

pub struct Plan {
    pub shape: Shape,
    /// The client of the server, with the options that it needs.
    pub client: String,
    /// What lets only the right ones in, if not everybody is.
    pub secrets: Option<Secrets>,
    server: &'static str,
    image: String,
    first_port: u16,
}

/// The server binary, the client binary, and the nearest image that still gets security fixes.
fn programs(version: Version) -> [&'static str; 3] {
    match version {
        Version::Redis7 => ["redis-server", "redis-cli", "redis:7.2"],
        Version::Redis8 => ["redis-server", "redis-cli", "redis:8.2"],
        Version::Valkey8 => ["valkey-server", "valkey-cli", "valkey/valkey:8.1"],
        Version::Valkey9 => ["valkey-server", "valkey-cli", "valkey/valkey:9.1"],
    }
}

/// How an open node listens, and one that only lets users in.
const OPEN: &str = "--port PORT --bind BIND --protected-mode no";
const SECURE: &str = "SECRETS/node.conf --port 0 --tls-port PORT --bind BIND \
                      --tls-cluster yes --tls-replication yes --tls-auth-clients no \
                      --tls-ca-cert-file SECRETS/ca.crt --tls-cert-file SECRETS/node.crt \
                      --tls-key-file SECRETS/node.key --aclfile SECRETS/users.acl";

impl Plan {
    pub fn new(
        shape: Shape,
        first_port: u16,
        image: Option<&str>,
        secrets: Option<Secrets>,
    ) -> Plan {
        let [server, client, official] = programs(shape.version);
        let login = " --tls --cacert SECRETS/ca.crt --user admin";
        let client = format!("{client}{}", if secrets.is_some() { login } else { "" });
        let image = image.unwrap_or(official).to_owned();
        Plan { shape, client, secrets, server, image, first_port }
    }

    /// The port of each node, which is its name, too.
    pub fn ports(&self) -> impl Iterator<Item = usize> {
        (usize::from(self.first_port)..).take(self.shape.nodes.len())
    }

    /// What a person types to reach the cluster, with the secrets in this folder.
    pub fn reach(&self, options: &str, secrets: &str) -> String {
        let login = "REDISCLI_AUTH=\"$(cat SECRETS/admin.password)\" ";
        let login = if self.secrets.is_some() { login } else { "" };
        format!("{login}{}{options}", self.client).replace("SECRETS", secrets)
    }

    /// A template with what all kinds of files say alike. The secrets are in this folder there.
    pub fn fill(&self, template: &str, secrets: &str) -> String {
        let listen = if self.secrets.is_some() { SECURE } else { OPEN };
        // Data is written at once, and kept.
        let settings = format!(
            "--cluster-enabled yes --cluster-node-timeout {} --appendonly yes",
            self.shape.node_timeout.millis()
        );
        template
            .replace("SUMMARY", &self.summary())
            .replace("LISTEN", listen)
            .replace("SERVER", self.server)
            .replace("CLIENT", &self.client)
            .replace("SETTINGS", &settings)
            .replace("SECRETS", secrets)
    }

    /// Puts the image into a file. This comes last, because its name may contain any word.
    pub fn name_image(&self, file: &str) -> String {
        file.replace("image: IMAGE\n", &format!("image: \"{}\"\n", self.image))
    }

    fn summary(&self) -> String {
        let masters = self.shape.nodes.iter().filter(|node| node.master.is_none()).count();
        let replicas = self.shape.nodes.len() - masters;
        format!("A cluster of {masters} masters and {replicas} replicas.")
    }
}
