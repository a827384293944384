package setupcmd

import (
	"net"
	"os"
	"path/filepath"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs/shell"
)

// consoleFiles returns the further files of --console.
func (s *firstSetup) consoleFiles(folder *setup.Folder) ([]setup.File, error) {
	if !s.console {
		return nil, nil
	}
	return folder.OpenConsole()
}

// sayConsole prints the way into a console that needs a login.
func (s *firstSetup) sayConsole(folder *setup.Folder) {
	s.saySocket(folder)
	_, port, _ := net.SplitHostPort(folder.Node.HTTP.Listen)
	s.say("console", port, folder.Path(setup.ConsoleCertFile))
}

// saySocket tells smppctl's user how to reach the admin socket, unless smppctl finds it by itself.
func (s *firstSetup) saySocket(folder *setup.Folder) {
	socket := filepath.Join(folder.Node.DataDir, adminapi.SocketName)
	if socket != adminapi.DefaultSocket && socket != os.Getenv(cli.HTTPEnv) {
		s.say("other_port", cli.HTTPEnv, shell.Quote(socket))
	}
}
