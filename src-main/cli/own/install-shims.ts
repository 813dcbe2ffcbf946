// A shim is a small script that has the name of one of Kafka's tools, such as kafka-topics.sh, and runs Brokerbench's version of it. The
// tools that Brokerbench lacks ("absent" ones) get a shim too, which runs Kafka's own script or explains that there is none.
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve, win32 } from 'node:path'
import { removePathSync } from '../../base/files/file-operations.ts'
import { shellQuoted } from '../../shared/text/shell-text.ts'
import { command } from '../shell/command.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import { commandNames } from '../commands.ts'

/** Every shim has this comment, by which it is recognized later. */
const shimMarker = 'a command of Brokerbench'

export const installShims = command({
  summary:
    "Writes kafka-topics.sh, kafka-topics and all the others into a folder, so that scripts which call Kafka's tools run unchanged.",
  options: {},
  examples: ['~/bin/kafka'],
  // The command needs no cluster.
  isLocal: true,
  async run({ rest, io }) {
    const [folderArgument, ...extraArguments] = rest
    if (folderArgument === undefined || extraArguments.length > 0) throw new UsageFailure('install-shims needs one folder')
    const folder = resolve(folderArgument)
    const wouldOverwriteOtherFile = ({ file }: Shim) =>
      existsSync(join(folder, file)) && !readFileSync(join(folder, file), 'utf8').includes(shimMarker)
    const batchLocation = process.platform === 'win32' ? { folder, profile: io.environment('USERPROFILE') } : undefined
    const shims = commandNames.kafka.flatMap(name => shimsOf(name, io.program, batchLocation))
    const conflict = shims.find(wouldOverwriteOtherFile)
    if (conflict !== undefined)
      throw new CommandFailure(`${join(folder, conflict.file)} was not written by Brokerbench: choose another folder`)
    const absentShims = commandNames.absent
      .flatMap(name => absentShimsOf(name, io.program, batchLocation))
      .filter(shim => !wouldOverwriteOtherFile(shim))
    writeAll(folder, [...shims, ...absentShims])
    if (batchLocation !== undefined && !shims.every(({ content = '' }) => isAscii(content)))
      io.printError(
        `warning: cmd may misread the non-ASCII path of Brokerbench (${io.program.join(' ')}). Choose a folder next to it.`,
      )
    await io.write(`${commandNames.kafka.length} commands are in ${folder}. Put it first: ${formatPathCommand(folder)}\n`)
  },
})

/** Returns the shell command that puts the folder first on the PATH. It escapes the characters that are special within its quotes. */
export const formatPathCommand = (folder: string, isWindows = process.platform === 'win32'): string =>
  isWindows
    ? `set "PATH=${folder};%PATH%"\nOr in PowerShell: $env:PATH = '${folder.replace(/['‘’]/g, '$&$&')};' + $env:PATH`
    : `export PATH="${folder.replace(/["$`\\]/g, '\\$&')}:$PATH"`

interface Shim {
  readonly file: string
  /** Undefined if the file is to be deleted instead of written. */
  readonly content: string | undefined
}

/** Returns the name of Kafka's script for a command. */
const toScriptName = (name: string): string => (/^(connect-|trogdor$)/.test(name) ? name : `kafka-${name}`)

/** The directories that a Windows batch file can refer to without spelling them out. */
interface BatchLocation {
  /** The folder of the file itself. */
  readonly folder: string
  /** The user's home directory, from USERPROFILE. */
  readonly profile: string | undefined
}

const isAscii = (text: string): boolean => /^\p{ASCII}*$/u.test(text)

/** cmd reads a batch file in the console's code page, so the non-ASCII part of a path must come from a variable. */
function toBatchPath(path: string, { folder, profile }: BatchLocation): string {
  // Each spelling is a variable and the rest of the path. `%~dp0` is the batch file's own folder. The first in ASCII wins.
  const spellings = [
    ['', path],
    ['%USERPROFILE%\\', profile === undefined ? path : win32.relative(profile, path)],
    ['%~dp0', win32.relative(folder, path)],
  ] as const
  const [variable, rest] = spellings.find(([, text]) => isAscii(text)) ?? spellings[0]
  return `${variable}${rest.replaceAll('%', '%%')}`
}

/** `batchLocation` is given on Windows. `program` is the executable that runs Brokerbench's commands, followed by its first arguments. */
export function shimsOf(name: string, program: readonly string[], batchLocation?: BatchLocation): readonly Shim[] {
  if (batchLocation !== undefined) {
    const line = `@${program.map(part => `"${toBatchPath(part, batchLocation)}"`).join(' ')} ${name} %*`
    return [
      { file: `${toScriptName(name)}.bat`, content: `@rem ${shimMarker}\r\n@setlocal DisableDelayedExpansion\r\n${line}\r\n` },
    ]
  }
  const quoted = program.map(shellQuoted).join(' ')
  const content = `#!/bin/sh\n# ${shimMarker}\nexec ${quoted} ${name} "$@"\n`
  return [`${toScriptName(name)}.sh`, toScriptName(name)].map(file => ({ file, content }))
}

/**
 * The shim of an unsupported command must not hide Kafka's own script. It runs that script if it is on the PATH, and otherwise explains
 * why the command is missing. Windows gets no such shims.
 */
export function absentShimsOf(name: string, program: readonly string[], batchLocation?: BatchLocation): readonly Shim[] {
  return shimsOf(name, program, batchLocation).map(({ file, content = '' }) => ({
    file,
    content: batchLocation === undefined ? content.replace(/^exec /m, () => `${buildDelegationScript(file)}exec `) : undefined,
  }))
}

/**
 * Returns shell code that runs the first script with this name on the PATH that is not a shim. It recognizes shims by their second line,
 * so that two shim folders don't call each other forever.
 */
const buildDelegationScript = (file: string): string => `set -f
IFS=:
for folder in $PATH; do
  other="$folder/${file}"
  [ -f "$other" ] && [ -x "$other" ] || continue
  { read -r line; read -r line; } <"$other"
  [ "$line" = '# ${shimMarker}' ] || exec "$other" "$@"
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
