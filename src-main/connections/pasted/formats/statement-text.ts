// Reads settings from Java statements, such as `props.put("sasl.mechanism", "PLAIN")`, and from the options of tables in Flink SQL.
// Each Java variable and each table may describe another cluster, so its settings get their own `section`, which keeps them apart.
import { createLineFinder, type Setting } from '../connection-draft.ts'

/** A string such as `"sasl.mechanism"`, or a constant such as `SaslConfigs.SASL_MECHANISM`, whose class name is skipped. */
const keyArgument = String.raw`"(?<name>[^"]+)"|[\w.]*?\.?(?<constant>[A-Z][A-Z0-9_]+)`
/** A string literal, or else any other expression on the same line, such as `System.getenv("PASSWORD")`. */
const valueArgument = String.raw`"(?<literal>(?:[^"\\]|\\.)*)"|(?<expression>[^;\n]{0,500}?)`
/** `variable.put(key, value)`, or the same with `setProperty` or `set`. */
const setterCall = new RegExp(
  String.raw`(?<variable>\w*)\.(?:put|setProperty|set)\(\s*(?:${keyArgument})\s*,\s*(?:${valueArgument})\s*\)\s*;?`,
  'g',
)

/** Finds calls such as `properties.put("name", "value")`, where the name may also be a constant of Kafka. */
export function readJavaCalls(text: string): Setting[] {
  const findLine = createLineFinder(text)
  const withoutComments = text.replace(/^[ \t]*\/\/.*$/gm, comment => ' '.repeat(comment.length))
  return [...withoutComments.matchAll(setterCall)].map(match => {
    const { variable = '', name, constant = '', literal, expression = '' } = match.groups ?? {}
    const setting = { name: name ?? toPropertyName(constant), section: variable, line: findLine(match.index) }
    if (literal === undefined) return { ...setting, value: expression, isExpression: true }
    return { ...setting, value: resolveEscapes(literal) }
  })
}

/** Turns `BOOTSTRAP_SERVERS_CONFIG` into `bootstrap.servers`. */
function toPropertyName(constant: string): string {
  const withoutSuffix = constant.replace(/_CONFIG$/, '')
  return withoutSuffix.toLowerCase().replaceAll('_', '.')
}

const resolveEscapes = (literal: string): string => literal.replace(/\\./g, escape => (escape === '\\n' ? '\n' : escape.slice(1)))

/** `WITH (`, if a quoted option or a block comment follows. */
const withClause = String.raw`\bWITH\s*\((?=\s*(?:'|\/\*))`
/** `'name' = 'value'`. SQL escapes a quote in the value by doubling it. */
const tableOption = String.raw`'(?<name>[\w.-]{1,200})'\s*=\s*'(?<literal>(?:[^']|'')*)'`
const withClauseOrOption = new RegExp(`${withClause}|${tableOption}`, 'gi')

/** Finds `'name' = 'value'` after `WITH (`. */
export function readFlinkTables(text: string): Setting[] {
  const withoutComments = text.replace(/^[ \t]*--.*$/gm, '')
  const findLine = createLineFinder(withoutComments)
  const settings: Setting[] = []
  let tableNumber = 0
  for (const match of withoutComments.matchAll(withClauseOrOption)) {
    const { name, literal = '' } = match.groups ?? {}
    const isWithClause = name === undefined
    if (isWithClause) tableNumber += 1
    else if (tableNumber > 0) {
      const value = literal.replaceAll("''", "'").replaceAll('\\"', '"')
      settings.push({ name, value, section: `table ${tableNumber}`, line: findLine(match.index) })
    }
  }
  return settings
}
