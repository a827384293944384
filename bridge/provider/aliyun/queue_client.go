package aliyun

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// These constants describe Alibaba Cloud's message queue service (MNS). This package does not
// use the official MNS client, which cannot connect to a simulator's address.
const (
	mnsVersion = "2015-06-06"
	mnsType    = "text/xml;charset=utf-8"
	// mnsMaxBatch is the maximum number of messages that one request receives or deletes.
	mnsMaxBatch = 16
	// mnsWait is the duration of a long poll. The service accepts whole seconds up to this
	// value.
	mnsWait = 30 * time.Second
	// mnsTimeout is the timeout of a request, with up to 15 s to connect. A long poll gets mnsWait
	// in addition.
	mnsTimeout = 20 * time.Second
	// maxMNSAnswer is the maximum size of a response. Each message in it can be up to 64 KiB.
	maxMNSAnswer = 4 << 20
)

// mnsEmpty is the error code for an empty queue or an already deleted message.
const mnsEmpty = "MessageNotExist"

// A queueMessage is a message as the service returns it.
type queueMessage struct {
	MessageBody   string
	ReceiptHandle string
	DequeueCount  int
	EnqueueTime   int64 // in Unix ms
}

// A queueClient reads one queue of the message service.
type queueClient struct {
	url    *url.URL // URL of the queue's messages
	client *http.Client
	now    func() time.Time
}

// receive waits up to mnsWait for messages. An empty queue is not an error.
func (c *queueClient) receive(ctx context.Context, keys Keys) ([]queueMessage, error) {
	return c.receiveWithin(ctx, keys, mnsWait)
}

func (c *queueClient) receiveWithin(ctx context.Context, keys Keys, wait time.Duration) ([]queueMessage, error) {
	ctx, cancel := context.WithTimeout(ctx, wait+mnsTimeout)
	defer cancel()
	list, err := c.get(ctx, keys, "numOfMessages="+strconv.Itoa(mnsMaxBatch)+"&waitseconds="+strconv.Itoa(int(wait.Seconds())))
	if err != nil {
		return nil, fmt.Errorf("receive: %w", err)
	}
	return list, nil
}

// get receives messages or looks at them, as the query says. An empty queue is not an error.
func (c *queueClient) get(ctx context.Context, keys Keys, query string) ([]queueMessage, error) {
	target := *c.url
	target.RawQuery = query
	body, err := c.do(ctx, http.MethodGet, &target, nil, keys)
	if ref := new(refusal); errors.As(err, &ref) && ref.code == mnsEmpty {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var list struct {
		XMLName  xml.Name       `xml:"Messages"`
		Messages []queueMessage `xml:"Message"`
	}
	if err := xml.Unmarshal(body, &list); err != nil || len(list.Messages) > mnsMaxBatch {
		return nil, errors.New("the answer cannot be read")
	}
	return list.Messages, nil
}

// remove deletes queue messages by their ReceiptHandle values. A message that is already
// deleted causes no error. An expired visibility timeout causes no error either, but the queue
// then delivers the message again.
func (c *queueClient) remove(ctx context.Context, keys Keys, handles []string) error {
	ctx, cancel := context.WithTimeout(ctx, mnsTimeout)
	defer cancel()
	body, err := xml.Marshal(struct {
		XMLName xml.Name `xml:"ReceiptHandles"`
		Handles []string `xml:"ReceiptHandle"`
	}{Handles: handles})
	if err != nil {
		return errors.New("delete: cannot encode the receipt handles")
	}
	_, err = c.do(ctx, http.MethodDelete, c.url, body, keys)
	if ref := new(refusal); err != nil && !(errors.As(err, &ref) && ref.code == mnsEmpty) {
		return fmt.Errorf("delete %d messages: %w", len(handles), err)
	}
	return nil
}

// do sends a request and returns the response body. For a status other than 2xx, the error is a
// *refusal with the service's error code. Errors never contain credentials or the response
// body.
func (c *queueClient) do(ctx context.Context, method string, target *url.URL, body []byte, keys Keys) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, target.String(), bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("the request cannot be made")
	}
	signMNS(request, keys, c.now())
	status, answer, err := roundTrip(c.client, request, maxMNSAnswer)
	if err != nil {
		return nil, err
	}
	if status/100 != 2 {
		return nil, &refusal{status, mnsCode(answer)}
	}
	return answer, nil
}

// mnsCode returns the error code of a response. A batch deletion can return one error code per
// message. In such a list, any real error takes precedence over the harmless mnsEmpty.
func mnsCode(answer []byte) string {
	var response struct {
		Code   string
		Errors []struct{ ErrorCode string } `xml:"Error"`
	}
	if xml.Unmarshal(answer, &response) != nil {
		return ""
	}
	code := response.Code
	for i := range response.Errors {
		if e := response.Errors[i].ErrorCode; code == "" || e != mnsEmpty {
			code = e
		}
	}
	if !codeShape.MatchString(code) {
		return ""
	}
	return code
}

// signMNS adds the message service's headers to r and signs it. The HMAC-SHA1 covers the
// method, Content-MD5, Content-Type, Date, the x-mns- headers, the path and the query.
func signMNS(r *http.Request, keys Keys, now time.Time) {
	key := keys.reveal()
	date := now.UTC().Format(http.TimeFormat)
	h := r.Header
	h.Set("Content-Type", mnsType)
	h.Set("Date", date)
	h.Set("x-mns-version", mnsVersion)
	if key.token != "" {
		h.Set("security-token", key.token)
	}
	mac := hmac.New(sha1.New, []byte(key.secret))
	_, _ = fmt.Fprintf(mac, "%s\n\n%s\n%s\nx-mns-version:%s\n%s", r.Method, mnsType, date, mnsVersion, r.URL.RequestURI())
	h.Set("Authorization", "MNS "+key.id+":"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
}
