// Finds the property names that would give away a masked value of their own record. In `{"user": "ada", "visits": {"ada": 3}}`, masking
// `user` is pointless if the name `ada` stays. Only *unreviewed* names are checked: those that no schema, masking rule or user has
// confirmed as field names. The names that are found go to `tree.namesEqualToMaskedValues`.
import { isSearchable } from '../../copies.ts'
import { detachString } from '../../detach-string.ts'
import type { FieldNode, FieldTree } from '../field-node.ts'
import { isHarmlessAsName } from './name-forms.ts'

/** For each record, call `startRecord`, then `addValue` for its values while they are decoded, and then `endRecord`. */
export class RevealingNameFinder {
  readonly #tree: FieldTree
  /** The values of the current record that may be masked, in lower case, with their fields. */
  #maskedValues: { readonly text: string; readonly field: FieldNode }[] = []

  constructor(tree: FieldTree) {
    this.#tree = tree
  }

  startRecord(): void {
    // While this set exists, the decoders add each unreviewed name to it.
    this.#tree.unreviewedNamesInRecord = new Set()
  }

  addValue(field: FieldNode, text: string): void {
    if (field.mayNeedMasking && !field.isMapKey) this.#maskedValues.push({ text: text.toLowerCase(), field })
  }

  /** Compares the record's names with its values, ignoring case. */
  endRecord(): void {
    const tree = this.#tree
    const namesByLowerCase = new Map(Array.from(tree.unreviewedNamesInRecord ?? [], name => [name.toLowerCase(), name]))
    for (const { text, field } of this.#maskedValues) {
      const name = namesByLowerCase.get(text)
      if (name !== undefined && revealsValue(name, field)) tree.namesEqualToMaskedValues.add(detachString(name))
    }
    this.#maskedValues = []
    tree.unreviewedNamesInRecord = undefined
  }
}

/**
 * Whether a name that equals a masked value of this field gives the value away. It does not if it is so short that it may be equal by
 * chance, or if the repetition is harmless, as with a common word or the field's own name.
 */
const revealsValue = (name: string, field: FieldNode): boolean => isSearchable(name) && !isHarmlessAsName(name, field.path)
