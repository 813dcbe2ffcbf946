// Reduces a dead-letter record to its cause, by which the UI groups the records: the root exception with its normalized message, the
// original topic and the consumer. For example, "Order 4711 not found" and "Order 815 not found" both become "Order … not found".
import type { DeadLetterCause } from '../../contract/views/dead-letters.ts'
import { isPythonTraceback, rootCause } from '../../shared/text/stack-trace.ts'
import type { DeadLetter } from './error-headers.ts'

const causeCharsMax = 300

export function describeCause(deadLetter: DeadLetter): Omit<DeadLetterCause, 'id'> {
  const { exception, message } = describeFailure(deadLetter)
  // `writer` is the framework that wrote the error headers, and `reader` is the consumer group or connector that failed.
  const { writer, origin, reader } = deadLetter
  return {
    writer,
    exception,
    message: normalizeMessage(message),
    topic: origin.topic,
    reader,
  }
}

/** Up to 0.8.0, the cause of a Python traceback was its first line. Scripts may still select records by that cause's id. */
export function describeFormerCause(deadLetter: DeadLetter): Omit<DeadLetterCause, 'id'> | undefined {
  const { trace, message } = deadLetter
  if (trace === null || !isPythonTraceback(trace)) return undefined
  return describeCause({ ...deadLetter, trace: null, message: message || trace.trim() })
}

/** Describes the failure of one record in a line, with its numbers and ids. */
export function describeFailure(deadLetter: DeadLetter): Pick<DeadLetterCause, 'exception' | 'message'> {
  const { exception, message } = findRootFailure(deadLetter)
  return { exception: exception.slice(0, causeCharsMax), message: takeFirstLine(message) }
}

const takeFirstLine = (message: string): string => message.slice(0, causeCharsMax).split('\n')[0] ?? ''

/** Returns the innermost exception of the stack trace or, without a trace, the exception named in the headers. */
export function findRootFailure({ trace, exception, message }: DeadLetter): {
  readonly exception: string
  readonly message: string
} {
  const root = trace === null ? undefined : rootCause(trace)
  if (root !== undefined && root.exception !== '') return root
  return { exception, message: message || (root?.message ?? '') }
}

/** The input that a Java parser quotes, as in `For input string: "abc"`. */
const quotedInputPattern = /(?<=Unrecognized token |input string: |from String )(['"]).*?\1/g
/** A word, including the punctuation inside of ids, times and email addresses. */
const wordPattern = /\w+(?:[-.:@+]\w+)*/g
const repeatedEllipsisPattern = /…(?:[\s,-]*…)+/g

/** Matches email addresses and words that contain a digit, such as numbers, ids, UUIDs and times. */
const variesBetweenRecords = (word: string): boolean => /\d|\w@\w/.test(word)

/**
 * Returns the first line of a message without the parts that vary between records. Quoted field names are kept, because they
 * distinguish causes.
 */
export const normalizeMessage = (message: string): string =>
  takeFirstLine(message)
    .replace(wordPattern, word => (variesBetweenRecords(word) ? '…' : word))
    .replace(quotedInputPattern, '$1…$1')
    .replace(repeatedEllipsisPattern, '…')
    .trim()
