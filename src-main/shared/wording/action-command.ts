// Turns a finding's action into a command line, for the CLI, MCP and the UI.
import type { FindingAction } from '../../contract/views/findings.ts'
import { shellText, withoutControls } from '../text/shell-text.ts'
import { formatSeekPosition } from '../seek/seek-target.ts'

/** The arguments that name a cluster, such as `['-c', 'staging']`. They contain no secret. */
export interface ClusterArguments {
  readonly flags: readonly string[]
  /** For Kafka's commands, which have no default cluster, and take neither `--data` nor `--registry`. Default: `flags`. */
  readonly kafkaFlags?: readonly string[]
}

export interface ActionCommand {
  /** What the command does, and what must be done first. It ends with a colon. */
  readonly text: string
  /** Quoted for a POSIX shell. */
  readonly line: string
}

export const formatCommandLine = (words: readonly string[]): string => ['brokerbench', ...words.map(shellText)].join(' ')

/** Undefined if a name has a control character. A terminal shows that as an escape, so the pasted command would name another group. */
export function describeAction(action: FindingAction | undefined, cluster: ClusterArguments): ActionCommand | undefined {
  if (action === undefined) return undefined
  const { text, words } = buildCommand(action, cluster)
  const line = formatCommandLine(words)
  return withoutControls(line) === line ? { text, line } : undefined
}

/** A topic's name may begin with a hyphen, like an option. */
export const listReplayWords = (topic: string): string[] => ['replay', ...(topic.startsWith('-') ? ['--topic'] : []), topic]

function buildCommand(action: FindingAction, { flags, kafkaFlags = flags }: ClusterArguments) {
  const replay = [...listReplayWords(action.topic), ...flags]
  if (action.kind === 'list-dead-letters') return { text: 'To list the causes, and choose which to replay:', words: replay }
  if (action.kind === 'name-headers')
    return { text: 'Fill in the names, and run:', words: [...replay, '--topic-header', 'NAME', '--error-header', 'NAME'] }
  const { topic, partition, offset } = action
  if (action.kind === 'replay')
    return {
      text: action.needsTarget ? 'To replay the record, fill in the target topic, and run:' : 'To replay the record:',
      words: [
        ...replay,
        '--partition',
        `${partition}`,
        '--offset',
        `${offset}`,
        ...(action.needsTarget ? ['--to', 'TOPIC'] : []),
      ],
    }
  // Unlike `--shift-by`, an absolute offset skips nothing more if the command is repeated.
  const reset = [
    '--topic',
    `${topic}:${partition}`,
    '--reset-offsets',
    '--to-offset',
    `${offset + 1}`,
    '--forward-only',
    '--execute',
  ]
  return {
    text: `To skip ${formatSeekPosition({ topic, partition, offset })}, stop the group's consumers, and then run:`,
    words: ['consumer-groups', ...kafkaFlags, '--group', action.group, ...reset],
  }
}

/** The command is indented, and alone on its line, so that it can be copied. */
export const formatActionLines = (command: ActionCommand | undefined): string[] =>
  command === undefined ? [] : [command.text, `  ${command.line}`]
