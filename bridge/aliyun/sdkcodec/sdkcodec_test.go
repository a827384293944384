package sdkcodec

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	dysms "github.com/alibabacloud-go/dysmsapi-20170525/v3/client"
	"github.com/alibabacloud-go/tea/tea"

	"smppbridge/bridge/aliyun/acs"
)

// fill gives each field of v a different value.
func fill(v reflect.Value, counter *int64) {
	*counter++
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), counter)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), counter)
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), counter)
		}
	case reflect.String:
		v.SetString(fmt.Sprint("text", *counter))
	default:
		v.SetInt(*counter)
	}
}

func parse(t *testing.T, body string) *Object {
	t.Helper()
	var o Object
	d := json.NewDecoder(strings.NewReader(body))
	d.UseNumber()
	if err := d.Decode(&o.Fields); err != nil {
		t.Fatal(err)
	}
	return &o
}

func checkAction[Request, Body any](t *testing.T, encode func(*Request) acs.Params, decode func(*Object) Body) {
	t.Helper()
	var call struct {
		Request Request
		Body    Body
	}
	fill(reflect.ValueOf(&call).Elem(), new(int64))
	want := acs.Params{}
	for name, value := range parse(t, tea.Prettify(call.Request)).Fields {
		want[name] = fmt.Sprint(value)
	}
	if got := encode(&call.Request); !maps.Equal(got, want) {
		t.Errorf("parameters of %T = %v, want %v", call.Request, got, want)
	}
	if got := decode(parse(t, tea.Prettify(call.Body))); !reflect.DeepEqual(got, call.Body) {
		t.Errorf("decoded %T = %v, want %v", got, got, call.Body)
	}
}

func TestEveryFieldOfTheSDKIsConverted(t *testing.T) {
	checkAction(t, SendSms, SendSmsBody)
	checkAction(t, QuerySendDetails, DetailsBody)
	checkAction(t, QuerySendStatistics, StatisticsBody)
	checkAction(t, QuerySmsTemplateList, TemplateListBody)
	checkAction(t, QuerySmsSignList, SignListBody)
	checkAction(t, func(r *dysms.SendBatchSmsRequest) acs.Params {
		query, form := SendBatchSms(r)
		maps.Copy(query, form)
		return query
	}, func(o *Object) dysms.SendBatchSmsResponseBody { return dysms.SendBatchSmsResponseBody(SendSmsBody(o)) })
}

func TestUnexpectedTypesAreDecodedAsByTheSDK(t *testing.T) {
	bodies := []string{`{"TotalCount":3}`, `{"TotalCount":null}`, `{"TotalCount":{}}`, `{"SmsSendDetailDTOs":[]}`, `{"SmsSendDetailDTOs":"x"}`}
	for _, rows := range []string{`{}`, `[null]`, `[1]`, `[{"OutId":7}]`, `[{"OutId":[]}]`, `[{"SendStatus":"3"}]`, `[{"SendStatus":3.0}]`, `[{"SendStatus":""}]`, `[{"SendStatus":"x"}]`} {
		bodies = append(bodies, `{"SmsSendDetailDTOs":{"SmsSendDetailDTO":`+rows+`}}`)
	}
	for _, body := range bodies {
		o := parse(t, body)
		var want dysms.QuerySendDetailsResponseBody
		err := tea.Convert(o.Fields, &want)
		if got := DetailsBody(o); o.Invalid != (err != nil) || err == nil && !reflect.DeepEqual(got, want) {
			t.Errorf("%s: result = %v, invalid = %v; the SDK returns %v and error %v", body, got, o.Invalid, want, err)
		}
	}
}
