package admintest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestRefusalsHaveACauseAndAChineseSentence(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		root := RootOf(StartSystem(t))
		for _, tt := range []struct {
			request        string
			status         int
			cause, chinese string
		}{
			{`POST /v1/messages/find {"slower":"x"}`, http.StatusBadRequest, "bad_slower", "请输入时长"},
			{`POST /v1/messages/count {"by":["x"]}`, http.StatusBadRequest, "bad_query", "查询条件有误，请修改后重试。技术详情：invalid query: the columns"},
			{`POST /v1/messages/find {"misspelt":1}`, http.StatusBadRequest, "bad_body", "格式有误"},
			{`GET /v1/messages/00000000000fffff`, http.StatusNotFound, "no_message", "未找到该短信"},
			{`GET /v1/audit?after=x`, http.StatusBadRequest, "bad_page", "翻页链接无效"},
			{`GET /v1/accounts/nobody`, http.StatusNotFound, "unknown_account", "没有该账号"},
			{`POST /v1/optouts {"account":"test","add":["13800138000","12"]}`, http.StatusBadRequest, "bad_number", "第 2 个号码"},
			{`POST /v1/brakes {"kind":"accounts","name":"test","mode":"hold"}`, http.StatusBadRequest, "pause_kind", "类型须为 account"},
			{`POST /v1/brakes {"kind":"account","name":"nobody","mode":"hold"}`, http.StatusNotFound, "unknown_name", "当前策略中没有该名称"},
			{`DELETE /v1/brakes/account/test`, http.StatusNotFound, adminapi.CauseNotPaused, "test 未暂停"},
			{`POST /v1/policy {"document":"accounts: 5"}`, http.StatusBadRequest, adminapi.CauseBadPolicy, "策略有误"},
			{`POST /v1/drain {}`, http.StatusConflict, "last_node", "没有其他节点"},
			{`DELETE /v1/users/nobody`, http.StatusNotFound, "no_user", "没有该用户"},
		} {
			var reason adminapi.Reason
			if err := json.Unmarshal([]byte(root.Expect(tt.status, tt.request).Body), &reason); err != nil {
				t.Fatal(err)
			}
			chinese := wording.Languages()["zh"].APIError(tt.status, reason)
			if reason.Cause != tt.cause || !strings.Contains(chinese, tt.chinese) {
				t.Errorf("%s: got %q and %q, want %q and %q", tt.request, reason.Cause, chinese, tt.cause, tt.chinese)
			}
		}
	})
}
