package acs

import (
	"net/url"
	"testing"
	"time"
)

// This example is from Alibaba Cloud's documentation of V3 signatures.
func TestSignatureOfTheDocumentation(t *testing.T) {
	req := Call{
		Endpoint: &url.URL{Scheme: "https", Host: "ecs.cn-shanghai.aliyuncs.com", Path: "/"},
		Action:   "RunInstances", Version: "2014-05-26",
		Query: Params{"ImageId": "win2019_1809_x64_dtc_zh-cn_40G_alibase_20230811.vhd", "RegionId": "cn-shanghai"},
		Time:  time.Date(2023, 10, 26, 10, 22, 32, 0, time.UTC), Nonce: "3156853299f313e23d1673dc12e1703d",
	}.SignV3(Key{ID: "YourAccessKeyId", Secret: "YourAccessKeySecret"})
	want := "ACS3-HMAC-SHA256 Credential=YourAccessKeyId," +
		"SignedHeaders=host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version," +
		"Signature=06563a9e1b43f5dfe96b81484da74bceab24a1d853912eee15083a6f0f3283c0"
	if got := req.Header.Get("Authorization"); got != want {
		t.Errorf("Authorization = %s, want %s", got, want)
	}
}
