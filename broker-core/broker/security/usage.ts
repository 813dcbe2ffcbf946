// Records which permissions users have needed and which they were denied, so that the app can suggest ACLs.
// A user in *learning mode* is allowed everything. Running an application as that user then reveals all the permissions that it needs.
import type { AccessActivity, ClientAccess } from '../../traffic/authentications.ts'

/** A permission that a request of a user has needed. */
export interface UsedPermission {
  readonly principal: string
  readonly operation: number
  readonly resourceType: number
  readonly resource: string
}

/** An operation that a user tried without permission. */
export interface RefusedPermission extends UsedPermission {
  /** The address of the client, without a port. */
  readonly host: string
  readonly clientId: string
  readonly count: number
  readonly firstMs: number
  readonly lastMs: number
  /** An ACL denies it, so adding one that allows it would not help. */
  readonly isDenied: boolean
}

export type ConnectedClient = Pick<ClientAccess, 'host' | 'clientId'>

export interface PermissionReport extends AccessActivity {
  /** The users in learning mode. */
  readonly learning: readonly string[]
  /** False if `used` is incomplete, because it has reached its size limit. */
  readonly isComplete: boolean
  readonly used: readonly UsedPermission[]
  /** The refused operations that the current ACLs would still refuse. */
  readonly refused: readonly RefusedPermission[]
  /** One entry for each connection of the first listener for clients. A controller has no such listener. */
  readonly connected?: readonly ConnectedClient[]
}

/** The number of distinct permissions that are kept. Further ones are left out, and `isComplete` turns false. */
const permissionsMax = 20_000
/** The number of distinct refusals that are kept. When there are more, the one that was repeated least recently is dropped. */
const refusalsMax = 200

type Refusal = Omit<RefusedPermission, 'isDenied'>
/** Says how the current ACLs treat an operation: one allows it, one denies it, or none allows it (`missing`). */
type Recheck = (refusal: Refusal) => 'allowed' | 'denied' | 'missing'

const toPermissionKey = ({ operation, principal, resource, resourceType }: UsedPermission): string =>
  JSON.stringify([principal, operation, resourceType, resource])

export class PermissionUsage {
  #used = new Map<string, UsedPermission>()
  #isComplete = true
  #learning: ReadonlySet<string> = new Set()
  #withheld: UsedPermission | undefined
  /** Increases when the learning users or the withheld permission change, so that the authorizer drops its cached decisions. */
  version = 0
  readonly #refused = new Map<string, Refusal>()
  readonly #recheck: Recheck

  constructor(recheck: Recheck) {
    this.#recheck = recheck
  }

  /** Records that an operation was refused. */
  refuse(refused: UsedPermission & Pick<Refusal, 'host' | 'clientId'>, nowMs: number): void {
    const key = `${toPermissionKey(refused)} ${refused.host}`
    const previous = this.#refused.get(key)
    // Deleting first moves the key to the end of the map, which therefore starts with the least recent refusal.
    this.#refused.delete(key)
    this.#refused.set(key, { ...refused, count: (previous?.count ?? 0) + 1, firstMs: previous?.firstMs ?? nowMs, lastMs: nowMs })
    const [oldestKey] = this.#refused.keys()
    if (this.#refused.size > refusalsMax && oldestKey !== undefined) this.#refused.delete(oldestKey)
  }

  #pruneAndListRefusals(): readonly RefusedPermission[] {
    for (const [key, refusal] of this.#refused) if (this.#recheck(refusal) === 'allowed') this.#refused.delete(key)
    return [...this.#refused.values()].map(refusal => ({ ...refusal, isDenied: this.#recheck(refusal) === 'denied' }))
  }

  /** Records that a permission was needed. */
  note(used: UsedPermission): void {
    const key = toPermissionKey(used)
    if (this.#used.has(key)) return
    if (this.#used.size < permissionsMax) this.#used.set(key, used)
    else this.#isComplete = false
  }

  /** `learning`, if given, first replaces the users in learning mode. A user who enters that mode starts with no used permissions. */
  report(learning?: readonly string[]): Omit<PermissionReport, keyof AccessActivity> {
    if (learning !== undefined) this.#setLearningUsers(learning)
    const used = [...this.#used.values()]
    return { learning: [...this.#learning], isComplete: this.#isComplete, used, refused: this.#pruneAndListRefusals() }
  }

  #setLearningUsers(principals: readonly string[]): void {
    const newLearners = new Set(principals.filter(principal => !this.#learning.has(principal)))
    this.#used = new Map([...this.#used].filter(([, { principal }]) => !newLearners.has(principal)))
    if (this.#used.size < permissionsMax) this.#isComplete = true
    this.#learning = new Set(principals)
    this.version += 1
  }

  /** For fault injection: refuses this permission whatever the ACLs say, until the next call. The resource `*` stands for all names. */
  withhold(permission: UsedPermission | undefined): void {
    this.#withheld = permission
    this.version += 1
  }

  isWithheld(wanted: UsedPermission): boolean {
    const withheld = this.#withheld
    if (withheld === undefined) return false
    const coversAllNames = withheld.resource === '*'
    return toPermissionKey(withheld) === toPermissionKey(coversAllNames ? { ...wanted, resource: '*' } : wanted)
  }

  isLearning(principal: string): boolean {
    return this.#learning.has(principal)
  }
}
