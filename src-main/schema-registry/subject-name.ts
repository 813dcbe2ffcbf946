// A context is a namespace of the schema registry, with its own ids and subjects. A qualified subject name starts with its context:
// `:.shop:orders-value` is the subject `orders-value` in the context `.shop`.
// A scope is what a setting applies to: a subject, a whole context (`:.shop:`), or the whole registry (null).

export const defaultContext = '.'

const qualifiedNamePattern = /^:(\.[^:]*):(.*)$/s

/** For `:.shop:orders-value`, this is `.shop`. */
export const contextOfSubject = (subject: string): string => qualifiedNamePattern.exec(subject)?.[1] ?? defaultContext

/** For `:.shop:orders-value`, this is `orders-value`. */
export const bareSubject = (subject: string): string => qualifiedNamePattern.exec(subject)?.[2] ?? subject

/** Qualifies a subject with `context`, unless it already names one. Subjects of the default context get no prefix. */
export function inContext(subject: string, context: string): string {
  const match = qualifiedNamePattern.exec(subject)
  const [name, effectiveContext] = match === null ? [subject, context] : [match[2] ?? '', match[1] ?? defaultContext]
  return effectiveContext === defaultContext ? name : `:${effectiveContext}:${name}`
}

/** This context's settings apply wherever no others are set. It has no subjects. */
export const globalContext = ':.__GLOBAL:'

/** Whether `scope` names this subject or its context. Null and the global context include every subject. */
export const isInScope = (scope: string | null, subject: string): boolean =>
  scope === null ||
  scope === globalContext ||
  scope === subject ||
  (bareSubject(scope) === '' && contextOfSubject(scope) === contextOfSubject(subject))

/** Returns the scope of the settings of a subject's context; null for the default context. */
export const contextScope = (subject: string): string | null =>
  contextOfSubject(subject) === defaultContext ? null : inContext('', contextOfSubject(subject))
