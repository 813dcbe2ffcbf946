// A user name looks like any other word, but the names around it can give it away. This only decides which names start unticked.
import { canBeMap } from '../../../shared/name-choices.ts'
import type { FieldNode, FieldTree } from '../field-node.ts'
import { isCommonName, isUnmistakablyData, looksLikeData } from './name-forms.ts'

/** Whether a key of the object looks like data, and has not been confirmed as a field. */
export const hasDataKey = (object: FieldNode): boolean =>
  canBeMap({ object: object.path }) &&
  object.listNotedNames().some(name => (looksLikeData(name) || isUnmistakablyData(name)) && object.judgeName(name) !== 'kept')

/** Lists the keys that are replaced or start unticked, in lower case. */
export function listDataKeys(trees: readonly FieldTree[]): string[] {
  const objects = trees.flatMap(tree => tree.listNodes()).filter(node => node.masksNames && canBeMap({ object: node.path }))
  const keys = objects.flatMap(object => {
    const dataStates = hasDataKey(object) ? ['replaced', 'unreviewed'] : ['replaced']
    return object.listNotedNames().filter(name => dataStates.includes(object.judgeName(name)) && !isCommonName(name))
  })
  return [...new Set(keys.map(key => key.toLowerCase()))]
}

/** A shorter key only counts as a whole word, so that `ada` is not found in `metadata`. */
const substringCharsMin = 4

/** Whether a name such as `seen-by-ada` contains one of the keys. */
export function containsDataKey(name: string, dataKeys: readonly string[]): boolean {
  const lowerCase = name.toLowerCase()
  const words = name.split(/[^\p{L}\d]+|(?<=\p{Ll})(?=\p{Lu})/u).map(word => word.toLowerCase())
  return dataKeys.some(key => (key.length < substringCharsMin ? words.includes(key) : lowerCase.includes(key)))
}
