# The node of one scene. Its timers have their defaults. scene.go fills this in.
node_id: {{.NodeID}}
data_dir: "{{.Dir}}/data"
smpp: {listen: "127.0.0.1:{{.SMPP}}"{{if .Balanced}}, proxy: {from: [127.0.0.1]}{{end}}}
http: {listen: "127.0.0.1:{{.HTTP}}"}
callback: {listen: "127.0.0.1:{{.Callback}}", secret: "{{.CallbackSecret}}"}
cluster: {listen: "127.0.0.1:{{.Cluster}}"{{if .Joins}}, bootstrap: false{{end}}}
policy: {file: "{{if not .Joins}}{{.Dir}}/scene_policy.yaml{{end}}"}
credentials:
  default: {source: env}
  tencent: {source: tencent, file: scene_tencent.key}
