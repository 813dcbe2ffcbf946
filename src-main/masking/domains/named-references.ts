// Finds the fields whose name points to another topic, as `productId` does to the `id` of `products`. Auto-increment ids are equal by
// chance in many fields, so their values cannot prove such a join.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { findPrivacySignInName, hasIdName, toWords, withoutTypeWrapper } from '../survey/private-fields.ts'
import { hasMostlyLowEntropy, type FieldPair } from './field-joins.ts'

interface NamedField {
  readonly node: FieldNode
  /** The words of its name in lower case, without spaces. */
  readonly name: string
  /** The name from each of its words on: `parentproductid`, `productid` and `id`. */
  readonly endings: readonly string[]
}

const idWord = /^(id|number|no|code)s?$/
/** Debezium, CloudEvents and similar envelopes have a record's own fields one level down. */
const recordLevel = /^(?:key|value)(?:\.(?:before|after|data|payload))?\.[^.]+$/

function describeName(node: FieldNode): NamedField {
  const path = withoutTypeWrapper(node.path)
  const steps = path.split('.').map(toWords)
  // A nested `product.id` counts as `productId`.
  const needsParent = idWord.test(steps.at(-1) ?? '') && !recordLevel.test(path)
  const words = steps
    .slice(needsParent ? -2 : -1)
    .flatMap(step => step.split(' '))
    .map(word => word.replace(idWord, '$1'))
  return { node, name: words.join(''), endings: words.map((_, index) => words.slice(index).join('')) }
}

/** Returns the word itself, and each singular that it may be the plural of. */
const listWordForms = (word: string): string[] => [
  word,
  word.replace(/s$/, ''),
  word.replace(/es$/, ''),
  word.replace(/ies$/, 'y'),
]

/** Returns pairs of a reference and the field that it refers to. */
export function findNamedReferences(nodes: readonly FieldNode[]): FieldPair[] {
  const fields = nodes.filter(node => !node.isMapKey).map(describeName)
  // One common value is enough to join other ids.
  const smallFields = fields.filter(({ node }) => hasMostlyLowEntropy(node.stats))
  const pairs: FieldPair[] = []
  for (const [topic, topicFields] of groupedBy(fields, ({ node }) => node.tree.topic)) {
    const targets = mapReferenceNames(topic, topicFields)
    for (const { node, endings } of smallFields) {
      if (node.tree.topic === topic) continue
      const referenced = endings.map(ending => targets.get(ending)).find(it => it !== undefined) ?? []
      for (const target of referenced) if (hasMostlyLowEntropy(target.stats)) pairs.push([node, target])
    }
  }
  return pairs
}

/** Maps each name by which other topics may refer to this one to the fields that it means. */
function mapReferenceNames(topic: string, fields: readonly NamedField[]): Map<string, FieldNode[]> {
  const fieldsByName = groupedBy(fields, field => field.name)
  const findNodes = (name: string): FieldNode[] | undefined => fieldsByName.get(name)?.map(field => field.node)
  const topicWords = toWords(topic).split(' ')
  const targets = new Map<string, FieldNode[]>()
  for (const noun of topicWords.flatMap(listWordForms).filter(word => word !== ''))
    for (const idName of ['id', 'number', 'no', 'code']) {
      // If `order-items` has an `orderId` of its own, its `id` is not that of an order.
      const nodes = findNodes(noun + idName) ?? findNodes(idName)
      if (nodes !== undefined) targets.set(noun + idName, nodes)
    }

  // A plain `product` may be a reference too. But `rating` and `pin` are values, which a join with a counter would reveal.
  const nouns = listWordForms(topicWords.at(-1) ?? '')
  const mayBeValue = (noun: string) => fieldsByName.has(noun) || (!hasIdName(noun) && findPrivacySignInName(noun) !== undefined)
  if (nouns.some(mayBeValue)) return targets
  for (const noun of nouns) {
    const nodes = targets.get(`${noun}id`) ?? findNodes('key')
    if (nodes !== undefined) targets.set(noun, nodes)
  }
  return targets
}
