import type { Decision } from '../../runtime/machine.ts'
import type { GroupCommand } from '../commands.ts'
import type { GroupFact } from '../facts.ts'

/** The result of a command, for any type of group. */
export type GroupDecision = Decision<GroupCommand, GroupFact, ShareCatchUp>

/** The only effect of the group coordinator: a share group needs something from the share coordinators. */
export interface ShareCatchUp {
  readonly groupId: string
}
