import { isPair, isScalar, parseDocument, visit } from 'yaml'

interface Names {
  readonly input: string | undefined
  readonly output: string | undefined
  readonly group: string | undefined
}

const proseFields = new Set<unknown>(['title', 'about', 'correct', 'careful'])

/** Replaces the names that the built-in scenarios use. Invalid YAML is returned unchanged, for the reader to report. */
export function renameInScenario(text: string, { input, output, group }: Names): string {
  if ((input ?? output ?? group) === undefined) return text
  const names = new Map(Object.entries({ orders: input, payments: output, billing: group }))
  const document = parseDocument(text, { logLevel: 'error' })
  if (document.errors.length > 0) return text
  const rename = (name: string) => names.get(name) ?? name
  visit(document, {
    Scalar(role, node, path) {
      if (typeof node.value !== 'string') return
      const parent = path.at(-1)
      const isProse = role === 'value' && isPair(parent) && isScalar(parent.key) && proseFields.has(parent.key.value)
      node.value = isProse ? node.value.replace(/\b(orders|payments|billing)\b/g, rename) : rename(node.value)
    },
  })
  return document.toString({ lineWidth: 130, nullStr: '' })
}
