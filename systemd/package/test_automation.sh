# test.sh includes this file. It follows "Deploy with Ansible, Salt or a script" twice on a fresh node.

# recipe PATTERN prints the first command of that section that matches.
recipe() {
	sed -n '/id="automation"/,/^## A/p' $manual/cluster.md | grep -o '`[^`]*`' | tr -d '`' | grep "$1" | sed -n 1p | grep .
}

deploy() {
	cp repository/* $etc/
	$(recipe 'accesskey replace') <AccessKey.csv
	$(recipe 'config check /')
	$(recipe 'systemctl enable')
	wait_for smppctl status --ready
	$(recipe 'cluster join' | sed 's/NODE ADDR/n1 127.0.0.1:7775/')
	wait_for smppctl cluster status --check
	$(recipe 'policy apply' | sed 's|FILE|repository/policy.yaml|')
	send
}

step "the recipe for Ansible deploys a node, and a second run does not restart it"
cp -a $etc before-automation
mkdir repository
smppctl cluster certs --dir pki n1=127.0.0.1
cp pki/{ca.crt,n1.crt,n1.key} $etc/{policy.yaml,callback_secret} /usr/share/smppbridge/configs/start/smppbridged.yaml repository/
cat >>repository/smppbridged.yaml <<-EOF
	node_id: n1
	cluster: {listen: 127.0.0.1:7775, bootstrap: true, tls: {cert_file: n1.crt, key_file: n1.key, ca_file: ca.crt}}
EOF
forget_node
install -m 0640 -g smppbridge repository/* $etc/
deploy
without_restart deploy
smppctl $(recipe 'user add admin')
sh -ec "smppctl $(recipe 'user add .*--token' | sed 's/NAME/cron/; s/FILE/cron.token/')"

step "a token in the environment limits root"
SMPPCTL_TOKEN=$(cat cron.token) smppctl status >/dev/null
if SMPPCTL_TOKEN=$(cat cron.token) smppctl user list; then false; fi
forget_node
rm -r $etc
mv before-automation $etc
systemctl enable smppbridged
