# Checks the imports between packages. Each line of the input has a package and its imports.
BEGIN {
	# The exported names of a public package can never be removed, so a review must see a new one.
	public = " " \
		"bridge bridge/accept bridge/accountkey bridge/accounts bridge/again bridge/aliyun bridge/aliyun/acs " \
		"bridge/aliyun/aliyunsim bridge/aliyun/sdkcodec bridge/aliyunintl bridge/billing bridge/catalog " \
		"bridge/counterpart bridge/deadnumbers bridge/delivery bridge/dispatch bridge/httpapi " \
		"bridge/httpapi/access bridge/httpapi/openapitest bridge/kinds bridge/messagelog bridge/outcome " \
		"bridge/policy bridge/provider bridge/provider/httpcall bridge/pumping bridge/quality bridge/ref " \
		"bridge/refusal bridge/secondway bridge/session bridge/spool bridge/state bridge/statetest " \
		"bridge/template bridge/tencent bridge/tencent/tencentsim bridge/tracing bridge/unmatched " \
		"bridge/upstream bridge/webhook cluster cluster/clustertest cluster/gather cluster/mesh " \
		"cluster/raftlog configs configs/certs configs/credfile configs/textfile smpp smpp/smpptest " \
		"smpp/smpptrace store store/errcode store/journal store/journal/forget store/journal/refused " \
		"store/journal/shares systemd " \
		""
}

function fail(text) { print "imports: " text; failed = 1 }

# forbidden returns the rule that an import breaks, or "".
function forbidden(from, to,    top) {
	top = from; sub(/\/.*/, "", top)
	if (from == "configs" && to == "cmd/manual/en") # the released configs.Runbook
		return ""
	if (from ~ /^store\/journal/) {
		if (to ~ /^(bridge|cluster)/ && to !~ /^(bridge\/(policy|billing|provider|ref|refusal|state|deadnumbers)|cluster\/gather)$/)
			return "the journal is a read model above bridge/policy"
	} else if (top ~ /^(smpp|store|configs|cluster)$/) {
		if (to !~ "^" top "(/|$)" && !(top == "cluster" && to == "store"))
			return top " imports only its own packages"
	} else if (top == "bridge") {
		if (to == "bridge" || to ~ /^cluster/ && to != "cluster/gather")
			return "the engine's packages know neither bridge nor the cluster"
		if (from ~ /^bridge\/(session|policy|accept|dispatch|outcome|delivery)$/ && to ~ /^(bridge\/(aliyun|tencent|upstream)|store\/journal)/)
			return "the steps of a message know neither a provider's client nor the journal"
	}
	return ""
}

{
	sub(/^smppbridge\//, "", $1)
	if ($1 !~ /^cmd\/|(^|\/)internal(\/|$)/ && !index(public, " " $1 " "))
		fail($1 " is a new public package: move it into a folder named internal, or list it in .ci/imports.awk")
	for (i = 2; i <= NF; i++)
		if (sub(/^smppbridge\//, "", $i) && (rule = forbidden($1, $i)) != "")
			fail($1 " imports " $i ", but " rule)
}

END { exit failed || !NR }
