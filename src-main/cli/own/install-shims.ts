// A shim is a small script that has the name of one of Kafka's tools, such as kafka-topics.sh, and runs Brokerbench's version of it. The
// tools that Brokerbench lacks ("absent" ones) get a shim too, which runs Kafka's own script or explains that there is none.
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve, win32 } from 'node:path'
import { removePathSync } from '../../base/files/file-operations.ts'
import { shellQuoted } from '../../shared/text/shell-text.ts'
import { defineCommand } from '../shell/command.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import { commandNames } from '../commands.ts'

/** Every shim has this comment, by which it is recognized later. */
const shimMarker = 'a command of Brokerbench'

/** Older tutorials begin with these. They are not commands: `suggestCommand` points them to the manual. */
const zooKeeperScripts = ['zookeeper-server-start', 'zookeeper-server-stop', 'zookeeper-shell']

export const installShims = defineCommand({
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
    const batchLocation = process.platform === 'win32' ? { folder, profile: io.environment('USERPROFILE') } : undefined
    const wouldOverwriteOtherFile = ({ file }: Shim) =>
      existsSync(join(folder, file)) && !readFileSync(join(folder, file), 'utf8').includes(shimMarker)

    // Every supported tool must get its shim, so somebody else's file with that name is an error.
    const shims = commandNames.kafka.flatMap(name => shimsOf(name, io.program, batchLocation))
    const conflict = shims.find(wouldOverwriteOtherFile)
    if (conflict !== undefined)
      throw new CommandFailure(`${join(folder, conflict.file)} was not written by Brokerbench: choose another folder`)

    // For an absent tool, such a file may be Kafka's own script, so it is simply left in place.
    const absentShims = [...commandNames.absent, ...zooKeeperScripts]
      .flatMap(name => absentShimsOf(name, io.program, batchLocation))
      .filter(shim => !wouldOverwriteOtherFile(shim))

    writeAll(folder, [...shims, ...absentShims])
    const hasNonAsciiBatchFile = batchLocation !== undefined && shims.some(({ content = '' }) => !isAscii(content))
    if (hasNonAsciiBatchFile)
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
const toScriptName = (name: string): string => (/^(connect-|zookeeper-|trogdor$)/.test(name) ? name : `kafka-${name}`)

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

/**
 * Returns a batch file on Windows, where `batchLocation` is given. Elsewhere, it returns a shell script with and without `.sh`.
 * `program` is the executable that runs Brokerbench's commands, followed by its first arguments.
 */
export function shimsOf(name: string, program: readonly string[], batchLocation?: BatchLocation): readonly Shim[] {
  if (batchLocation !== undefined) return [{ file: toBatchFileName(name), content: buildBatchFile(name, program, batchLocation) }]
  return listShellFileNames(name).map(file => ({ file, content: buildShellScript(name, program) }))
}

/**
 * The shim of an absent tool must not hide Kafka's own script. It runs that script if it is on the PATH. Otherwise it runs Brokerbench,
 * which explains why the tool is missing. Windows gets no such shims, and any that an earlier installation has left are deleted.
 */
export function absentShimsOf(name: string, program: readonly string[], batchLocation?: BatchLocation): readonly Shim[] {
  if (batchLocation !== undefined) return [{ file: toBatchFileName(name), content: undefined }]
  return listShellFileNames(name).map(file => ({ file, content: buildShellScript(name, program, buildDelegationScript(file)) }))
}

/** `consumer-groups` has Kafka's exit status only if it is started as Kafka's script does it. */
const toShimCommand = (name: string): string => (name === 'consumer-groups' ? 'run-class ConsumerGroupCommand' : name)

const toBatchFileName = (name: string): string => `${toScriptName(name)}.bat`
const listShellFileNames = (name: string): string[] => [`${toScriptName(name)}.sh`, toScriptName(name)]

function buildBatchFile(name: string, program: readonly string[], batchLocation: BatchLocation): string {
  const quotedProgram = program.map(part => `"${toBatchPath(part, batchLocation)}"`).join(' ')
  return `@rem ${shimMarker}\r\n@setlocal DisableDelayedExpansion\r\n@${quotedProgram} ${toShimCommand(name)} %*\r\n`
}

/** `preamble` is shell code that runs before Brokerbench is started. */
function buildShellScript(name: string, program: readonly string[], preamble = ''): string {
  const quotedProgram = program.map(shellQuoted).join(' ')
  return `#!/bin/sh\n# ${shimMarker}\n${preamble}exec ${quotedProgram} ${toShimCommand(name)} "$@"\n`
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
