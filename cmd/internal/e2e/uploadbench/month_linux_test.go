package uploadbench

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/onboard/textgen"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// BenchmarkMonth measures the way from the form to the page's answer, while a client submits.
func BenchmarkMonth(b *testing.B) {
	rows := month(b)
	b.Run("GBK", func(b *testing.B) {
		measure(b, func(w io.Writer) error {
			return csv.NewWriter(simplifiedchinese.GB18030.NewEncoder().Writer(w)).WriteAll(rows)
		})
	})
	b.Run("xlsx", func(b *testing.B) {
		book := excelize.NewFile()
		for i, row := range rows {
			must(b, book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row))
		}
		measure(b, func(w io.Writer) error { return book.Write(w) })
	})
}

func month(b *testing.B) [][]string {
	wordings, err := os.ReadFile("../../onboard/infer/testdata/templates.txt")
	must(b, err)
	texts, err := textgen.New(textgen.Lines(string(wordings)), 1)
	must(b, err)
	rows := [][]string{{"序号", "发送时间", "手机号", "短信内容", "状态"}}
	for i, text := range texts.Strings(textgen.Options{Count: 200_000, Chatter: textgen.UsualChatter}) {
		sent := time.Date(2026, 3, 1, 0, 0, 13*i, 0, time.UTC).Format(time.DateTime)
		rows = append(rows, []string{fmt.Sprint(i + 1), sent, fmt.Sprintf("138%08d", i), text, "发送成功"})
	}
	return rows
}

func measure(b *testing.B, export func(io.Writer) error) {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("file", "month")
	must(b, errors.Join(err, export(file), form.Close()))

	const anyPort = "127.0.0.1:0"
	node := daemontest.RunDev(b, "--data", b.TempDir(), "--api=", "--callback", anyPort, "--sim", anyPort)
	esme := smpptest.Dial(b, node.Addr("SMPP"))
	esme.MustBind(smpp.Transmitter, "test", "secret")
	before := megabytes(b, node, "VmRSS:")
	var slowest time.Duration
	for b.Loop() {
		done := make(chan error, 1)
		go func() { done <- upload(node, form.FormDataContentType(), body.Bytes()) }()
		for i, pace := 0, time.Tick(20*time.Millisecond); len(done) == 0; i++ {
			<-pace
			began := time.Now()
			esme.Send(&smpp.SubmitSM{DestinationAddr: fmt.Sprintf("139%08d", i), ShortMessage: "hello"})
			if header, _ := esme.Next(); header.Status != smpp.StatusOK {
				b.Fatalf("status of a submit during the upload = %v", header.Status)
			}
			slowest = max(slowest, time.Since(began))
		}
		must(b, <-done)
	}
	b.ReportMetric(megabytes(b, node, "VmHWM:")-before, "MB-more")
	must(b, node.Stop())
	b.ReportMetric((node.Cmd.ProcessState.UserTime() + node.Cmd.ProcessState.SystemTime()).Seconds(), "cpu-s")
	b.ReportMetric(float64(body.Len())/1e6, "MB-file")
	b.ReportMetric(float64(slowest.Milliseconds()), "ms-slowest-submit")
}

func upload(node *daemontest.Dev, contentType string, form []byte) error {
	resp, err := http.Post("http://"+node.Addr("console")+"/accounts/otp/texts/upload", contentType, bytes.NewReader(form))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	if !bytes.Contains(page, []byte("200,000 texts")) || !bytes.Contains(page, []byte(`id="answer"`)) {
		return fmt.Errorf("%s: the page has no answer", resp.Status)
	}
	return err
}

// megabytes reads a field of the process's status.
func megabytes(b *testing.B, node *daemontest.Dev, field string) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", node.Cmd.Process.Pid))
	must(b, err)
	_, value, _ := strings.Cut(string(status), field)
	var kib float64
	_, err = fmt.Sscan(value, &kib)
	must(b, err)
	return kib * 1024 / 1e6
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
