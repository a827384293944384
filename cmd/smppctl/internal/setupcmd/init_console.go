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

// sayLogin prints the way into the console, and what smppctl needs to reach the node.
func (s *firstSetup) sayLogin(folder *setup.Folder) {
	s.say("add_user", addUserCommand(folder))
	if s.console {
		_, port, _ := net.SplitHostPort(folder.Node.HTTP.Listen)
		s.say("console", port, folder.Path(setup.ConsoleCertFile))
	} else {
		s.say("open", "http://"+folder.Node.HTTP.Listen+"/")
	}
	s.saySocket(folder)
	if folder.Service {
		s.say("without_sudo")
	}
}

// addUserCommand returns the command that adds the first user of the folder's node.
func addUserCommand(folder *setup.Folder) string {
	const args = " user add admin --role admin"
	if folder.Service {
		return "sudo smppctl" + args
	}
	return shell.Quote(os.Args[0]) + args + " --http " + shell.Quote(socketOf(folder))
}

// saySocket tells smppctl's user how to reach the admin socket, unless smppctl finds it by itself.
func (s *firstSetup) saySocket(folder *setup.Folder) {
	socket := socketOf(folder)
	isDefault := socket == adminapi.DefaultSocket || socket == os.Getenv(cli.HTTPEnv)
	if !isDefault && !adminapi.CoversDefaultAddr(folder.Node.HTTP.Listen) {
		s.say("other_port", cli.HTTPEnv, shell.Quote(socket))
	}
}

func socketOf(folder *setup.Folder) string {
	return filepath.Join(folder.Node.DataDir, adminapi.SocketName)
}
