# The node behind HAProxy. haproxy.go fills this in.
node_id: balanced
data_dir: "{{.Dir}}/data"
smpp:
  listen: 127.0.0.1:{{.SMPP}}
  proxy: {from: [127.0.0.1], required: true}
http: {listen: "127.0.0.1:{{.HTTP}}"}
callback: {listen: ""}
cluster: {listen: "127.0.0.1:{{.Cluster}}"}
policy: {file: "{{.Dir}}/haproxy_policy.yaml"}
credentials:
  default: {source: env}
