//! The kinds of errors, independent of the wording of a server, a tool or a library.

/// An error. If a line has several, the earliest variant counts, so causes precede the errors that
/// wrap them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ErrorKind {
    // Errors of redis-cli --cluster, redis-trib and the commands that they send
    NodeHasSlots,
    NodeNotEmpty,
    SlotBusy,
    NotClusterNode,
    InvalidAddress,
    AddressFormat,
    TooFewNodes,
    WaitingForJoin,
    ConfigsDiffer,
    BusyKey,
    MigrateIoError,
    MigrateNoAuth,
    MigrateTargetDown,
    TribSyntax,
    TribGemMissing,
    OldCli,
    BadOption,
    RebalanceStopped,
    SetslotAtReplica,
    WrongSlotOwner,
    UnknownNode,
    /// `del-node` has not found the id among the nodes that answer.
    NoSuchNode,
    /// An unknown id that is an address or a port.
    AddressAsId,
    BadReshardNode,
    TargetAsSource,
    NoSource,
    BadSlot,
    UnlistedMaster,
    NotEmptyMaster,
    ForgetRefused,
    NotReplica,
    MasterFailed,

    // Errors of a start
    ReplicaofDirective,
    SentinelHostname,
    SentinelDirective,
    SentinelOrder,
    SentinelTwice,
    FileUnreadable,
    BusUnprotected,
    BadDirective,
    Killed,

    // Summaries of redis-cli --cluster check
    CheckUncovered,
    CheckOpenSlots,
    CheckFailed,

    // Error replies
    /// A client names a failed master as the reason for slots without an owner.
    SlotsOfFailedMaster,
    SlotNotServed,
    ClusterDown,
    ScriptKey,
    CrossSlot,
    TryAgain,
    ReadOnly,
    Loading,
    AofNoSpace,
    AofWrite,
    Misconf,
    Oom,
    MaxClients,
    NoReplicas,
    BusyFunction,
    Busy,
    MasterDown,
    ProtectedMode,
    NeedlessAuth,
    WrongPass,
    NoAuth,
    NoPerm,
    ClusterDisabled,
    Select,
    NotInCluster,
    NoScript,
    ExecAbort,
    NoQuorum,
    NoGoodReplica,
    FailoverInProgress,
    UnknownMasterName,
    NotSentinel,
    DataCommandAtSentinel,
    NewerCommand,
    WrongArity,
    BadSyntax,
    /// An unknown command that is a subcommand of CLUSTER.
    ClusterWordMissing,
    /// An unknown command that is a line for a shell.
    ShellCommand,
    UnknownCommand,

    // Errors of the connection
    Certificate,
    Tls,
    UnknownHost,
    StaleSlotMap,
    ClientTooOld,
    FewSentinels,
    ConnectRefused,
    ConnectTimeout,
    TooManyRedirects,
    Redirect,
    AuthOrTls,
    NoSentinel,
    NoMasterFound,
    NoReplicaFound,
    PoolExhausted,
    QueueFull,
    ConnectFailed,
    Timeout,
    ClientClosed,
    ConnectionClosed,
    RetriesExhausted,
    NoSlotMap,
    NoPooledConnection,
    /// A message that only says that an error follows.
    Wrapper,

    // Messages that report no error
    /// redis-cli follows a redirect.
    Followed,
    NothingToRebalance,
    Harmless,
}

impl ErrorKind {
    /// Whether the message reports that something has failed.
    pub fn is_error(self) -> bool {
        self < ErrorKind::Followed
    }
}
