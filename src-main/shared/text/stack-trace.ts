/** One exception of a Java stack trace or a Python traceback. */
export interface TraceCause {
  /** Empty if the text does not start with a class name. */
  readonly exception: string
  readonly message: string
  /** The `at …` and `... 12 more` lines, including suppressed exceptions. */
  readonly frames: readonly string[]
}

const causedBy = '\nCaused by: '
/**
 * Matches the first stack frame: a line that starts with `at`, `... 12` or `Suppressed:`. It must be indented by a tab or several spaces,
 * because Jackson's error messages have lines that begin with ` at [Source` but are not frames.
 */
const firstFramePattern = /\n(?:\t| {2,})(?:at [\w$]|\.\.\. \d|Suppressed: )/
/** Captures a qualified class name at the start of a text, as in `java.io.IOException: Broken pipe`. */
const classNamePattern = /^([A-Za-z_][\w$]{0,200}(?:\.[\w$]{1,200}){1,30})(?::\s|$)/

/** Splits the text of one exception into its class, its message and the text of its frames. */
function parseException(text: string): Omit<TraceCause, 'frames'> & { readonly framesText: string } {
  const framesStart = text.search(firstFramePattern)
  const head = (framesStart < 0 ? text : text.slice(0, framesStart)).trim()
  const [classPrefix = '', exception = ''] = classNamePattern.exec(head) ?? []
  return { exception, message: head.slice(classPrefix.length), framesText: framesStart < 0 ? '' : text.slice(framesStart) }
}

function findJavaRootCause(trace: string): Omit<TraceCause, 'frames'> {
  const at = trace.lastIndexOf(causedBy)
  return parseException(at < 0 ? trace : trace.slice(at + causedBy.length))
}

const tracebackStartPattern = /(?:Exception Group )?Traceback \(most recent call last\):\r?\n/
/** The lines that Python prints between chained exceptions, and the frame that it draws around an exception group. */
const tracebackDecorationPattern =
  /^(?:During handling of the above exception.*|The above exception was the direct cause.*| +\+-.*| +[|+] )/gm
/** Unlike Java's, the name of a built-in exception has no package. */
const pythonClassPattern = /^([A-Za-z_][\w.<>]{0,300})(?::\s|$)/

export const isPythonTraceback = (trace: string): boolean =>
  tracebackStartPattern.test(trace) && findJavaRootCause(trace).exception === ''

/** Python prints the innermost exception first, and each one below its indented frames. A group precedes the exceptions in it. */
function parseTraceback(trace: string): TraceCause[] {
  const [preamble = '', ...sections] = trace.replace(tracebackDecorationPattern, '').split(tracebackStartPattern)
  const causes = sections.toReversed().map((section): TraceCause => {
    const headStart = section.search(/^\S/m)
    const framesEnd = headStart < 0 ? section.length : headStart
    const head = section.slice(framesEnd).trim()
    const [classPrefix = '', exception = ''] = pythonClassPattern.exec(head) ?? []
    return { exception, message: head.slice(classPrefix.length), frames: splitFrames(section.slice(0, framesEnd)) }
  })
  const isGroup = ({ exception }: TraceCause) => exception.endsWith('ExceptionGroup')
  const logMessage = preamble.trim() === '' ? [] : [{ exception: '', message: preamble.trim(), frames: [] }]
  return [...logMessage, ...causes.filter(isGroup), ...causes.filter(it => !isGroup(it))]
}

const splitFrames = (text: string): string[] => text.split('\n').flatMap(line => line.trim() || [])

/** The innermost exception. */
export function rootCause(trace: string): Omit<TraceCause, 'frames'> {
  const { exception, message } = (isPythonTraceback(trace) ? parseTraceback(trace).at(-1) : undefined) ?? findJavaRootCause(trace)
  return { exception, message }
}

/** From the outermost exception to the innermost. */
export function parseStackTrace(trace: string): TraceCause[] {
  if (isPythonTraceback(trace)) return parseTraceback(trace)
  return trace.split(causedBy).map(text => {
    const { framesText, ...head } = parseException(text)
    return { ...head, frames: splitFrames(framesText) }
  })
}

/** Strips the package from a class name. */
export const simpleClassName = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
