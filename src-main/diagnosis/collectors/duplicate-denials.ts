import { type Draft, toDraftKey } from '../finding.ts'

const isDenial = ({ error }: Draft) => error?.name.endsWith('_AUTHORIZATION_FAILED')

/**
 * A denied request can lead to two findings: one about the cluster, which names the missing permission, and one about the client, which
 * only names the error code. This drops the second. The first ends once an ACL allows the request, and the second must not open then.
 */
export class DuplicateDenials {
  /** For each duplicate, when the brokers stopped listing its denial. Null while they list it. */
  #grantsMs = new Map<string, number | null>()

  /** `denials` is undefined if they are unknown. */
  drop(drafts: readonly Draft[], denials: readonly { readonly clientId: string }[] | undefined, nowMs: number): readonly Draft[] {
    if (denials === undefined) return drafts
    const deniedClientIds = new Set(denials.map(it => it.clientId))
    const previousGrantsMs = this.#grantsMs
    this.#grantsMs = new Map()
    return drafts.flatMap(draft => {
      if (!isDenial(draft)) return draft
      const key = toDraftKey(draft)
      if (draft.clients?.every(id => deniedClientIds.has(id))) {
        this.#grantsMs.set(key, null)
        return []
      }
      const atMs = previousGrantsMs.get(key) ?? nowMs
      if (!previousGrantsMs.has(key) || (draft.lastMs ?? 0) > atMs) return draft
      this.#grantsMs.set(key, atMs)
      return { ...draft, closed: draft.closed ?? { atMs, by: 'recovery' as const } }
    })
  }
}
