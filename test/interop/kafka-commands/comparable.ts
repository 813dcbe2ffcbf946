import {
  type TransactionStatus,
  transactionStatuses,
} from '../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import type { CommandLine } from './command-lines.ts'
import type { Answer } from '../../helpers/clients/kafka-tools.ts'

interface Compared {
  readonly status: number
  readonly text?: string
  readonly reason?: string
}

/**
 * The parts of both outputs that must be equal. Kafka prints warnings about old names of options, and many errors, to standard
 * output; our commands print errors to standard error. So for failures only the status and the reason are compared.
 */
export function compared(ours: Answer, theirs: Answer, line: CommandLine): readonly [Compared, Compared] {
  if (line.compares === 'status') return [{ status: ours.status }, { status: theirs.status }]
  const [own, wanted] = [comparable(ours, line), comparable(theirs, line)]
  // If Kafka's tool only prints its options, our command gives the reason.
  return wanted.reason === '' ? [{ status: own.status }, { status: wanted.status }] : [own, wanted]
}

function comparable({ status, stdout, stderr }: Answer, { compares }: CommandLine): Compared {
  const lines = stdout.split('\n').filter(line => !/^(Option|Warning:|WARN:) `?--.* is deprecated/.test(line))
  if (status !== 0) return { status, reason: reasonIn(`${stderr}\n${lines.join('\n')}`) }
  // Kafka's tools print errors and warnings there, too.
  const data = lines
    .filter(line => !/^(Error\b.*:|Warn|WARNING|\* Group )/.test(line) && line.trim() !== '')
    .map(line =>
      inOrder(
        withStatusNumber(line)
          .trimEnd()
          .replace(/org\.apache\.[\w.]+Exception: /, ''),
      ),
    )
  if (compares === 'labels')
    return {
      status,
      text: data
        .join('\n')
        .replace(/\d+/g, '0')
        .replace(/[ \t]+/g, ' '),
    }
  return { status, text: (compares === 'sorted' ? data.map(line => line.trimStart()).sort() : data).join('\n') }
}

/** Kafka prints a name since 4.4. We keep the number, which scripts for our earlier releases expect. */
const withStatusNumber = (line: string): string =>
  line.replace(/(?<="transactionStatus":)"(\w+)"/, (_, name: TransactionStatus) => String(transactionStatuses.indexOf(name)))

/** Some lists are in the order of Java's maps. */
const inOrder = (line: string): string =>
  line
    .replace(/(?<=Configs: |throttles on topics )\S+$/, list => list.split(',').sort().join())
    .replace(/(?<="offsets":\[)[\d,]+/g, list => list.split(',').sort().join())
    .replace(/(?<=^SCRAM credential configs .* are ).*$/, list => list.split(', ').sort().join(', '))

/** The first meaningful line, without class names and the reference to our help. */
function reasonIn(text: string): string {
  const [first = ''] = text.split('\n').filter(line => line.trim() !== '' && !/^(WARN|\s+at |.* with args ')/.test(line))
  return first
    .replace(/^(Error[\w ]*: ?|ERROR: |Exception in thread "main" )?([\w.$]+(Exception|Error): )*(requirement failed: )?/, '')
    .replace(/ \(brokerbench .*\)$/, '')
    .replace(/Request Request\(.*\) needs/, 'the request needs')
    .replace(/\.? *$/, '')
}

/** The output without stack traces, and without lists of options after an error. */
export function withoutTraces({ status, stdout, stderr }: Answer): Answer {
  const shortened = (text: string) => {
    const lines = text.split('\n')
    const end = lines.findIndex(line => /^(Option .*Description|usage: )/.test(line))
    return lines
      .slice(0, end < 0 ? lines.length : end)
      .filter(line => !/^\s+(at |\.\.\. \d)/.test(line))
      .join('\n')
  }
  return { status, stdout: shortened(stdout), stderr: shortened(stderr) }
}
