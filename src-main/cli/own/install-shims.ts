import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { removePathSync } from '../../base/file-operations.ts'
import { shellQuoted } from '../../contract/text/shell-text.ts'
import { command } from '../shell/command.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import { commandNames } from '../commands.ts'

const marker = 'a command of Brokerbench'

export const installShims = command({
  summary:
    "Writes kafka-topics.sh, kafka-topics and all the others into a folder, so that scripts which call Kafka's tools run unchanged.",
  options: {},
  example: '~/bin/kafka',
  isLocal: true,
  async run({ rest, io }) {
    const [given, ...others] = rest
    if (given === undefined || others.length > 0) throw new UsageFailure('install-shims needs one folder')
    const folder = resolve(given)
    const isForeign = ({ file }: Shim) =>
      existsSync(join(folder, file)) && !readFileSync(join(folder, file), 'utf8').includes(marker)
    const files = commandNames.kafka.flatMap(name => shimsOf(name, io.program))
    const foreign = files.find(isForeign)
    if (foreign !== undefined)
      throw new CommandFailure(`${join(folder, foreign.file)} was not written by Brokerbench: choose another folder`)
    const absent = commandNames.absent.flatMap(name => absentShimsOf(name, io.program)).filter(shim => !isForeign(shim))
    writeAll(folder, [...files, ...absent])
    await io.write(`${commandNames.kafka.length} commands are in ${folder}. Put it first: ${formatPathCommand(folder)}\n`)
  },
})

export const formatPathCommand = (folder: string, isWindows = process.platform === 'win32'): string =>
  isWindows ? `set "PATH=${folder};%PATH%"` : `export PATH="${folder.replace(/["$`\\]/g, '\\$&')}:$PATH"`

interface Shim {
  readonly file: string
  /** Undefined: the file must not exist. */
  readonly content: string | undefined
}

/** Returns the name of Kafka's script for a command. */
const fileNameOf = (name: string): string => (/^(connect-|trogdor$)/.test(name) ? name : `kafka-${name}`)

/** `program` is the executable that runs Brokerbench's commands, followed by its first arguments. */
export function shimsOf(name: string, program: readonly string[], isWindows = process.platform === 'win32'): readonly Shim[] {
  if (isWindows) {
    const line = `@${program.map(part => `"${part.replaceAll('%', '%%')}"`).join(' ')} ${name} %*`
    return [{ file: `${fileNameOf(name)}.bat`, content: `@rem ${marker}\r\n${line}\r\n` }]
  }
  const quoted = program.map(shellQuoted).join(' ')
  const content = `#!/bin/sh\n# ${marker}\nexec ${quoted} ${name} "$@"\n`
  return [`${fileNameOf(name)}.sh`, fileNameOf(name)].map(file => ({ file, content }))
}

/**
 * The shim of an unsupported command must not hide Kafka's own script. It runs that script if it is on the PATH, and otherwise explains
 * why the command is missing. Windows gets no such shims.
 */
export function absentShimsOf(
  name: string,
  program: readonly string[],
  isWindows = process.platform === 'win32',
): readonly Shim[] {
  return shimsOf(name, program, isWindows).map(({ file, content = '' }) => ({
    file,
    content: isWindows ? undefined : content.replace(/^exec /m, () => `${delegateScript(file)}exec `),
  }))
}

/** Shims are recognized by their second line, so that two shim folders don't call each other forever. */
const delegateScript = (file: string): string => `set -f
IFS=:
for folder in $PATH; do
  other="$folder/${file}"
  [ -f "$other" ] && [ -x "$other" ] || continue
  { read -r line; read -r line; } <"$other"
  [ "$line" = '# ${marker}' ] || exec "$other" "$@"
done
`

function writeAll(folder: string, files: readonly Shim[]): void {
  try {
    mkdirSync(folder, { recursive: true })
    for (const { file, content } of files) {
      const path = join(folder, file)
      if (content === undefined) removePathSync(path)
      else {
        writeFileSync(path, content)
        chmodSync(path, 0o755)
      }
    }
  } catch (error) {
    throw new CommandFailure(`cannot write to ${folder}: ${(error as Error).message}`)
  }
}
