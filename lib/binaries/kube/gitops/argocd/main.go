// The parts of Argo CD that the tests need. Its own main also links the API server and the web UI.
package main

import (
	controller "github.com/argoproj/argo-cd/v3/cmd/argocd-application-controller/commands"
	repository "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	"github.com/spf13/cobra"
)

func main() {
	root := &cobra.Command{Use: "argocd-core"}
	root.AddCommand(controller.NewCommand(), repository.NewCommand(), &cobra.Command{
		Use:  "evaluate KUBECONFIG",
		Args: cobra.ExactArgs(1),
		Run:  func(_ *cobra.Command, args []string) { evaluate(args[0]) },
	})
	check(root.Execute())
}
