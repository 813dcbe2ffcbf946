// Java and Python accept patterns that JavaScript cannot compile, such as `[\w-.]` and `\p{Alnum}`.
import type { Schema } from '@cfworker/json-schema'
import type { ResolvedJsonSchema } from './resolve-json-schema.ts'

function canCompile(pattern: string): boolean {
  try {
    return new RegExp(pattern, 'u').unicode
  } catch {
    return false
  }
}

const listInvalidPatterns = ({ pattern, patternProperties = {} }: Schema): string[] =>
  [...(typeof pattern === 'string' ? [pattern] : []), ...Object.keys(patternProperties)].filter(it => !canCompile(it))

/** Removes these patterns from the schema, and returns them. The schema still accepts every value that it accepted with them. */
export function removeInvalidPatterns({ parts }: ResolvedJsonSchema): string[] {
  const nodes = [...new Set(Object.values(parts))].filter(it => typeof it === 'object')
  const affectedNodes = new Set<object>(nodes.filter(it => listInvalidPatterns(it).length > 0))
  const isAffected = (value: unknown, visited = new Set<object>()): boolean => {
    if (typeof value !== 'object' || value === null || visited.has(value)) return false
    visited.add(value)
    const referenced = parts[(value as Schema).__absolute_ref__ ?? '']
    return affectedNodes.has(value) || [referenced, ...Object.values(value)].some(it => isAffected(it, visited))
  }
  // A subschema that matches more values makes these keywords reject more. All are found before the first change hides a pattern.
  const dependentKeywords = nodes.flatMap(node =>
    (['not', 'if', 'oneOf', 'contains'] as const)
      .filter(keyword => isAffected(node[keyword]))
      .map(keyword => ({ node, keyword })),
  )
  const patterns = nodes.flatMap(listInvalidPatterns)
  for (const node of nodes) if (isAffected(node)) delete node.unevaluatedProperties
  for (const { node, keyword } of dependentKeywords) {
    if (keyword === 'oneOf') node.allOf = [...(node.allOf ?? []), { anyOf: node.oneOf ?? [] }]
    delete node[keyword === 'contains' ? 'maxContains' : keyword]
  }
  for (const node of nodes)
    for (const pattern of listInvalidPatterns(node)) {
      if (node.pattern === pattern) delete node.pattern
      if (node.patternProperties?.[pattern] === undefined) continue
      delete node.patternProperties[pattern]
      // It is unknown which properties the pattern would have allowed.
      delete node.additionalProperties
    }
  return [...new Set(patterns)]
}
