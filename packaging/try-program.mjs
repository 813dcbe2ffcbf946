// `node packaging/try-program.mjs PROGRAM…` starts each unpacked app as its user would: its version, a cluster without a window, the manual's
// examples, a shim, every codec, its window and a link. Ends with status 1 at the first that does not work, and otherwise reports its times.
import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expectEqual, expectOutput, isWindows, run, switches, withCluster, withFolder } from './try-process.mjs'
import { reportTimes } from './try-times.mjs'
import { tryLink, tryWindow } from './try-window.mjs'

/**
 * The one known difference in output. On Windows, Electron prints an empty line before any of our code runs (`BasicStartupComplete` in its
 * electron_main_delegate.cc). Only running as Node avoids that, which the fuse `runAsNode` forbids.
 */
const electronPreamble = isWindows ? '\r\n' : ''

/**
 * `command` is the installed command, and `executable` is what the system starts for a link. If `command` is the bare executable, it needs
 * `prefix`: what the installed one puts before the name of a CLI command.
 */
export async function tryProgram({ command, executable, prefix = [] }, version) {
  const cli = { words: [command, ...prefix], preamble: electronPreamble }
  expectOutput({ ...cli, words: [command, ...switches] }, ['--version'], `${version}\n`)
  await tryCommands(cli)
  await tryWindow(command)
  await tryLink(executable, cli)
  await reportTimes(executable, cli)
}

/** Returns the first examples in the reference of the commands, for a cluster on this port of localhost. */
export function readExamples(port) {
  const page = readFileSync(new URL('../docs/reference/kafka-commands.md', import.meta.url), 'utf8')
  const lines = page
    .split(/```(?:sh)?/)[1]
    .trim()
    .split(/\r?\n/)
  return lines.map(line => {
    const [, input, words] = /^(?:echo '(.*)' \| )?brokerbench (.*)$/.exec(line)
    const args = words.replace('localhost:9092', `localhost:${port}`).split(' ')
    // A user would end the consumer with Ctrl+C.
    return { input, args: args[0] === 'console-consumer' ? [...args, '--max-messages', '1'] : args }
  })
}

/** What each of those examples prints. */
const exampleOutputs = {
  topics: 'Created topic invoices.\n',
  'console-producer': '',
  'console-consumer': 'A-1009\t{"total":129.9}\n',
  'consumer-groups': '',
}

export async function tryCommands(cli) {
  await withCluster(cli, ['--ephemeral'], async cluster => {
    for (const { args, input } of readExamples(cluster.port))
      expectOutput(cli, args, exampleOutputs[args[0]], { input: input && `${input}\n` })
    // Chromium has a switch of that name.
    expectOutput(
      cli,
      ['consumer-groups', ...cluster.server, '--list', '--type=classic'],
      `${'GROUP'.padEnd(26)}${'TYPE'.padEnd(20)}\n`,
    )
    await tryShim(cli, cluster)
    tryCodecs(cli, cluster)
  })
}

function tryShim(cli, { server }) {
  return withFolder(async shims => {
    run(cli, ['install-shims', shims])
    const topics = { ...cli, words: [join(shims, isWindows ? 'kafka-topics.bat' : 'kafka-topics.sh'), ...server] }
    // cmd gives these characters a meaning. The pattern no longer matches if it loses the percent sign.
    expectOutput(topics, ['--list', '--topic', '^(invoices%{0}|a&b c)$'], 'invoices\n')
    expectOutput(topics, ['--describe', '--topic', 'missing'], '', { status: 1 })
  })
}

/** Electron has its own builds of zlib and zstd, and the other codecs are native packages for each system. */
function tryCodecs(cli, { server, dataDirectory }) {
  const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
  const topic = [...server, '--topic', 'codecs']
  // The spaces and the characters outside ASCII must survive both pipes.
  const lines = codecs.map(codec => `${` ${codec} ü € 🙂 `.repeat(100)}\n`)
  run(cli, ['topics', ...topic, '--create', '--partitions', '1', '--replication-factor', '3'])
  for (const [index, codec] of codecs.entries())
    expectOutput(cli, ['console-producer', ...topic, '--compression-codec', codec], '', { input: lines[index] })
  expectOutput(cli, ['console-consumer', ...topic, '--from-beginning', '--max-messages', String(codecs.length)], lines.join(''))

  // A producer that fell back to no compression would pass so far.
  const partition = join(dataDirectory, 'broker-1', 'codecs-0')
  const segment = readdirSync(partition).find(name => name.endsWith('.log'))
  const dump = run(cli, ['dump-log', '--files', join(partition, segment)])
  expectEqual('the list of stored codecs', dump.match(/(?<=compresscodec: )\w+/g)?.join(), codecs.join())
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  for (const program of process.argv.slice(2)) {
    const executable = resolve(program)
    await tryProgram({ command: executable, executable, prefix: [...switches, '--'] }, version)
    process.stdout.write(`${program} works\n`)
  }
}
