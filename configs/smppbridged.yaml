# smppbridged.yaml: the configuration of one node, read at start by `smppbridged run --config FILE`.
#
# Every key is here with its default; a key that is left out has it. An unknown key, a repeated key or a value
# that cannot be is an error, with its line; `smppctl config check FILE` finds all of them without starting anything.
# Durations are written 30s, 5m or 48h. Who may send what is not here but in the policy: see policy.yaml.

# unique in the cluster: letters, digits, ".", "_", "-"; default: the name in data_dir, or else the host name
node_id: ""

# state file and Raft log; absolute; default /var/lib/smppbridge
data_dir: /var/lib/smppbridge

# The message centre's side: where ESMEs bind.
smpp:
  # empty = none, where tls has one; default 0.0.0.0:2775
  listen: 0.0.0.0:2775
  # a second listener, with TLS
  tls:
    # empty = none; the usual port is 3550
    listen: ""
    # PEM, the chain; relative to this file, or $CREDENTIALS_DIRECTORY/name; all three files are read again when they
    # change, and on SIGHUP
    cert_file: ""
    # PEM, not readable by others
    key_file: ""
    # PEM: who signs client certificates; empty = none are asked for
    client_ca: ""
    # with client_ca: optional (default), required
    clients: optional
    # version: 1.2 (default), 1.3
    minimum: "1.2"
  # load balancers in front of both
  proxy:
    # addresses and networks (CIDR); a header from elsewhere is an error; empty = none
    from: []
    # connections from them without a header are closed; default false
    required: false
  # ours, in bind_resp; default smppbridge
  system_id: smppbridge
  # connections; default 10000
  max_sessions: 10000
  # connections without a bind; default 1000
  max_unbound: 1000
  # of them, from one IPv4 address or IPv6 /64; default 100
  max_unbound_per_address: 100
  # MiB that all connections may leave unread or unfinished; beyond it those that hold most are cut; default 256
  max_buffered: 256
  # from connect to bind, TLS handshake included; default 10s
  bind_timeout: 10s
  # silence after which we ask; default 30s
  enquire_link: 30s
  # for deliver_sm and enquire_link; default 10s
  response_timeout: 10s
  # a reader slower than this is cut; default 10s
  write_timeout: 10s

# The admin listener: /metrics, /healthz, /readyz, /v1, /debug/pprof.
http:
  # no password guards it: keep it on loopback; default 127.0.0.1:9775
  listen: 127.0.0.1:9775

# The listener that Alibaba Cloud pushes reports and incoming messages to: the address to give there is
# https://YOUR-PROXY/callback/SECRET/smsreport. One of secret and secret_file is needed, for example
#   (umask 077; openssl rand -hex 24 > callback_secret)
callback:
  # empty = none; plain HTTP, for a TLS proxy in front of it; default 127.0.0.1:9776
  listen: 127.0.0.1:9776
  # path element: 16 to 128 letters, digits, "-", "_"; empty = from secret_file
  secret: ""
  # a file of mode 0600 with the secret in it instead; relative to this file, or $CREDENTIALS_DIRECTORY/name under systemd;
  # default callback_secret
  secret_file: callback_secret
  # addresses and networks (CIDR) that may push; behind a proxy its own; empty = any
  from: []
  # acknowledge a push whose commit is slow once a majority of the nodes has it on disk; false = only after the
  # commit, however long that takes; default true
  spool: true

# Raft's side. One node is a cluster of one; the README's "run a cluster" says how three become one system.
cluster:
  # carries texts and numbers: loopback, or with tls, or insecure; default 127.0.0.1:7775
  listen: 127.0.0.1:7775
  # host:port that the other nodes dial; empty = listen
  advertise: ""
  # part of every OutId; 1 to 8 of a-z 0-9; counts when a system is new; empty = a random one
  cluster_id: ""
  # begin a new system when there is no data; false: wait to be joined to one; default true
  bootstrap: true
  # mutual, between nodes; empty = plain
  tls:
    # PEM, like all three files: the node's chain, for both directions. Relative to this file, or
    # $CREDENTIALS_DIRECTORY/name; read again when they change, and on SIGHUP. `smppctl cluster certs` makes them.
    cert_file: ""
    # not readable by others
    key_file: ""
    # who signs the nodes' certificates, and nobody else's, unless names are given
    ca_file: ""
    # that a node's certificate must have one of (DNS name or CN); empty = any that the CA signed
    names: []
  # plain on an address that is not loopback: whoever reaches it can read and write the state; default false
  insecure: false
  # keep the cluster version from rising, until the policy is ready for an upgrade; default false
  hold_version: false

# The policy file.
policy:
  # seeds an empty system; relative to this file; empty = none; default policy.yaml
  file: policy.yaml
  # a one-node system: apply the file's changes at start and on SIGHUP; default false
  follow: false

log:
  # debug, info (default), warn, error
  level: info
  # json (default), text
  format: json

# where keys come from, by the name routes use
credentials:
  default:
    # env (ALIBABA_CLOUD_ACCESS_KEY_ID, ALIBABA_CLOUD_ACCESS_KEY_SECRET, ALIBABA_CLOUD_SECURITY_TOKEN), file, profile,
    # instance (the RAM role of this ECS instance), oidc (an identity provider's token, as in ACK), assume_role (a role,
    # with the keys of base), chain (default: the first there is of env, oidc, profile, instance), smpp (system_id and
    # password, for routes of kind smpp)
    source: chain
    # for source file: two lines, access_key_id/access_key_secret, or AccessKey.csv, in a private file (README, "File
    # formats"); for smpp: two lines or
    # system_id/password; for profile: an INI file, by default
    # ~/.alibabacloud/credentials; for oidc: the token's, by default that of ALIBABA_CLOUD_OIDC_TOKEN_FILE; relative to
    # this file, or $CREDENTIALS_DIRECTORY/name under systemd
    file: ""
    # for profile: the section; empty = default
    profile: ""
    # for instance: empty = the one it has
    role_name: ""
    # for assume_role and oidc, acs:ram::ACCOUNT:role/NAME; for oidc empty = that of ALIBABA_CLOUD_ROLE_ARN
    role_arn: ""
    # for oidc, acs:ram::ACCOUNT:oidc-provider/NAME; empty = that of ALIBABA_CLOUD_OIDC_PROVIDER_ARN
    oidc_provider_arn: ""
    # for assume_role: the name of another entry, whose keys may assume the role
    base: ""
    # for assume_role: where the role's trust policy asks for one
    external_id: ""
    # for assume_role and oidc: who ActionTrail says it was; empty = smppbridge
    session_name: ""
    # for assume_role and oidc: how long keys live, 15m to 12h and what the role allows; 0s = 1h
    role_duration: 0s
    # for assume_role and oidc: host[:port], such as sts-vpc.cn-hangzhou.aliyuncs.com within a VPC; empty = sts.aliyuncs.com
    sts_endpoint: ""
    # for smpp: PEM, who signs the certificates of its routes' other sides; empty = the system's
    ca_file: ""
  # Without any key, on an ECS instance that has a RAM role:
  # default:
  #   source: instance
  # A second account, for a route with `credentials: international`: its role is assumed with the keys of `default`.
  # international:
  #   source: assume_role
  #   base: default
  #   role_arn: acs:ram::1234567890123456:role/sms
  # Another message centre, for a route of kind smpp with `credentials: operator`:
  # operator:
  #   source: smpp
  #   file: operator.password

# how long final messages can be looked up; default 72h
retention: 72h

# how long SIGTERM waits for sessions: longer than any ack_within; default 20s
drain_time: 20s
