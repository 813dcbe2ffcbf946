import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve, win32 } from 'node:path'
import { removePathSync } from '../../base/files/file-operations.ts'
import { shellQuoted } from '../../shared/text/shell-text.ts'
import { command } from '../shell/command.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import { commandNames } from '../commands.ts'

const marker = 'a command of Brokerbench'

export const installShims = command({
  summary:
    "Writes kafka-topics.sh, kafka-topics and all the others into a folder, so that scripts which call Kafka's tools run unchanged.",
  options: {},
  examples: ['~/bin/kafka'],
  isLocal: true,
  async run({ rest, io }) {
    const [given, ...others] = rest
    if (given === undefined || others.length > 0) throw new UsageFailure('install-shims needs one folder')
    const folder = resolve(given)
    const isForeign = ({ file }: Shim) =>
      existsSync(join(folder, file)) && !readFileSync(join(folder, file), 'utf8').includes(marker)
    const batch = process.platform === 'win32' ? { folder, profile: io.environment('USERPROFILE') } : undefined
    const files = commandNames.kafka.flatMap(name => shimsOf(name, io.program, batch))
    const foreign = files.find(isForeign)
    if (foreign !== undefined)
      throw new CommandFailure(`${join(folder, foreign.file)} was not written by Brokerbench: choose another folder`)
    const absent = commandNames.absent.flatMap(name => absentShimsOf(name, io.program, batch)).filter(shim => !isForeign(shim))
    writeAll(folder, [...files, ...absent])
    if (batch !== undefined && !files.every(({ content = '' }) => isAscii(content)))
      io.printError(
        `warning: cmd may misread the non-ASCII path of Brokerbench (${io.program.join(' ')}). Choose a folder next to it.`,
      )
    await io.write(`${commandNames.kafka.length} commands are in ${folder}. Put it first: ${formatPathCommand(folder)}\n`)
  },
})

export const formatPathCommand = (folder: string, isWindows = process.platform === 'win32'): string =>
  isWindows
    ? `set "PATH=${folder};%PATH%"\nOr in PowerShell: $env:PATH = '${folder.replace(/['‘’]/g, '$&$&')};' + $env:PATH`
    : `export PATH="${folder.replace(/["$`\\]/g, '\\$&')}:$PATH"`

interface Shim {
  readonly file: string
  /** Undefined: the file must not exist. */
  readonly content: string | undefined
}

/** Returns the name of Kafka's script for a command. */
const fileNameOf = (name: string): string => (/^(connect-|trogdor$)/.test(name) ? name : `kafka-${name}`)

/** The directories that a batch file can refer to without spelling them out. */
interface BatchLocation {
  /** The folder of the file itself. */
  readonly folder: string
  readonly profile: string | undefined
}

const isAscii = (text: string): boolean => /^\p{ASCII}*$/u.test(text)

/** cmd reads a batch file in the console's code page, so the non-ASCII part of a path must come from a variable. */
function toBatchPath(path: string, { folder, profile }: BatchLocation): string {
  const spellings = [
    ['', path],
    ['%USERPROFILE%\\', profile === undefined ? path : win32.relative(profile, path)],
    ['%~dp0', win32.relative(folder, path)],
  ] as const
  const [variable, rest] = spellings.find(([, text]) => isAscii(text)) ?? spellings[0]
  return `${variable}${rest.replaceAll('%', '%%')}`
}

/** `batch` is given on Windows. `program` is the executable that runs Brokerbench's commands, followed by its first arguments. */
export function shimsOf(name: string, program: readonly string[], batch?: BatchLocation): readonly Shim[] {
  if (batch !== undefined) {
    const line = `@${program.map(part => `"${toBatchPath(part, batch)}"`).join(' ')} ${name} %*`
    return [{ file: `${fileNameOf(name)}.bat`, content: `@rem ${marker}\r\n@setlocal DisableDelayedExpansion\r\n${line}\r\n` }]
  }
  const quoted = program.map(shellQuoted).join(' ')
  const content = `#!/bin/sh\n# ${marker}\nexec ${quoted} ${name} "$@"\n`
  return [`${fileNameOf(name)}.sh`, fileNameOf(name)].map(file => ({ file, content }))
}

/**
 * The shim of an unsupported command must not hide Kafka's own script. It runs that script if it is on the PATH, and otherwise explains
 * why the command is missing. Windows gets no such shims.
 */
export function absentShimsOf(name: string, program: readonly string[], batch?: BatchLocation): readonly Shim[] {
  return shimsOf(name, program, batch).map(({ file, content = '' }) => ({
    file,
    content: batch === undefined ? content.replace(/^exec /m, () => `${delegateScript(file)}exec `) : undefined,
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
