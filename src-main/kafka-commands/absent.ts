import { command } from './command.ts'
import { CommandFailure } from './failure.ts'

/** A program of Kafka's that is not here. Scripts that call it learn why, instead of "command not found". */
const absent = (name: string, reason: string) =>
  command({
    summary: `Not available here: ${reason}.`,
    options: {},
    isLocal: true,
    takesWords: true,
    example: '',
    async run() {
      throw new CommandFailure(`${name} is not here: ${reason}`)
    },
  })

const connect =
  'Kafka Connect runs connectors written in Java; start it from a Kafka release, with this cluster as bootstrap.servers'

const reasons = {
  'connect-standalone': connect,
  'connect-distributed': connect,
  'connect-plugin-path': connect,
  'connect-mirror-maker': `MirrorMaker is a part of Kafka Connect. ${connect}`,
  trogdor: 'it tests Kafka itself, with agents written in Java',
  jmx: 'there is no Java process to ask; brokerbench lag, log-dirs and the workbench show figures of a cluster',
  'metadata-shell': 'dump-log --cluster-metadata-decoder prints the metadata log, and the workbench shows its state',
} as const

export const absentCommands = Object.fromEntries(
  Object.entries(reasons).map(([name, reason]) => [name, async () => absent(name, reason)]),
)
