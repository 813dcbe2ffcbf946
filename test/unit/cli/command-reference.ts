import { commandsByTask } from '../../../src-main/cli/commands.ts'
import { flagRows, type CommandDescription, ownCommands } from '../../../src-main/setup/flags.mjs'

const introduction = `# Command line

\`brokerbench help COMMAND\` prints the examples and options of any command. \`brokerbench help manual [TOPIC]\` opens this manual, at a page such as \`masking\` or at a finding's id, and prints its URL; in a pipe it opens nothing. [Kafka's commands](kafka-commands.md) covers \`topics\` and its relatives, and the rules for selecting records.`

const defaultCluster = `## The default cluster

Without an address, our own commands (except \`proxy\`) use the running app or \`serve\`. In a [project](../guides/projects.md#use-other-commands), they use its cluster instead. \`--data DIR\` selects the cluster in another [data directory](file-formats.md#the-data-directory). However you name a cluster, each of these commands and MCP get the same connection, and so does the \`--to-…\` side of \`copy\` and \`compare\`:

| you name | login | schema registry |
|---|---|---|
| no cluster, or \`-c local\` | the app's | the local cluster's |
| \`-c NAME\`, a saved connection | [the connection's](kafka-commands.md#authentication), with its tunnel and read-only flag | the connection's, and its AWS Glue |
| \`-b HOST:PORT\`, where Brokerbench is running a cluster for you | only that of \`--command-config\` | that cluster's, with the same login |
| \`-b HOST:PORT\`, any other cluster | only that of \`--command-config\` | none |

\`--registry\`, \`--command-config\` and the other options take precedence. The app's schema folder and custom decoders always apply. On a cluster of Brokerbench, \`doctor\`, \`mcp\`, \`faults\` and \`snapshots\` call the process that runs it, which accepts its owner without a Kafka login.

\`copy\` and \`mcp --allow-writes\` say on stderr when their target is the default cluster. If a \`--to-…\` option names a second cluster or registry, \`copy\` needs an explicit source.`

/** What the help does not say: the output, the exit statuses and the guide. */
const notes: Readonly<Record<keyof typeof ownCommands, string>> = {
  serve: `When all brokers are ready, \`serve\` prints one line to stdout:

\`\`\`text
ready bootstrap=127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094 workbench=http://127.0.0.1:9080/#token=…
\`\`\`

A schema registry adds \`registry=\`, and a [secured cluster](../guides/security.md) adds \`secure=\` and \`clients=\`. \`--ephemeral\` uses free ports, and adds \`api=\` and \`token=\` for [the HTTP API](http-api.md). If a default port is taken, a free one is used. An existing cluster keeps its brokers, unless \`--brokers\` adds more.

SIGINT and SIGTERM stop the cluster cleanly, with status 0. If it cannot start, it prints one line to stderr and exits with a non-zero status. If the brokers fail permanently, \`serve --no-ui\` exits with status 1.`,
  up: `Starts [a project's cluster](../guides/projects.md), and prints the \`ready\` line of \`serve\` when it is seeded. If the cluster is already running, \`up\` applies the file's additions there, prints that line again and exits. Changes, and what was not applied, go to stderr.`,
  down: `Returns when the data directory is free. The status is 0 even if no cluster was running.`,
  open: `A log directory is never changed, and another cluster is read-only until you allow changes. A bundle gets a temporary cluster, which accepts the cluster options of \`serve\`.`,
  proxy: `[The proxy](../guides/proxy.md) prints \`ready bootstrap=HOST:PORT,…\`. It exits with status 1 if the port is taken or the cluster is unreachable at the start, and waits out later outages.`,
  scenario: `See [the guide to scenarios](../guides/scenarios.md).`,
  export: `DIR must be new or empty; see [moving to Kafka](../guides/moving-to-kafka.md). On failure, the command removes what it wrote and exits with status 1.`,
  broker: `The node prints \`ready node.id=1 bootstrap=HOST:PORT\`, preferring a listener other than the inter-broker one. Several listeners add \`listeners=\`, and a controller-only node prints \`controller=\` instead.`,
  format: `Without \`--standalone\` or \`--initial-controllers\`, the node joins an existing cluster.`,
}

function formatTask([task, rows]: [string, (typeof commandsByTask)[string]]): string {
  const lines = Object.values(rows).map(({ usage, summary }) => `- \`${usage}\`: ${summary}`)
  return `**${task}**\n\n${lines.join('\n')}`
}

function formatCommand(name: keyof typeof ownCommands): string {
  const { flags }: CommandDescription = ownCommands[name]
  const lines = flagRows(flags).map(([flag, help]) => `- \`${flag}\`: ${help.replace(/--[a-z-]+/g, '`$&`')}`)
  return `## ${name}\n\n${notes[name]}\n\n${lines.join('\n')}`
}

/** Generates `docs/reference/command-line.md`. */
export function generateCommandReference(): string {
  const names = Object.keys(ownCommands) as (keyof typeof ownCommands)[]
  const parts = [introduction, ...Object.entries(commandsByTask).map(formatTask), defaultCluster, ...names.map(formatCommand)]
  return `${parts.join('\n\n')}\n`
}
