// Explains why a group has no lag to show: it has committed no offsets, or the end offsets of its partitions cannot be read.
// Each function returns a *verdict*, which is the headline of the group's page with a tone and an explanation, or undefined if it doesn't
// apply. Example: "No offset has been committed yet." and "2 members are connected, and the lag is unknown."
import { isShareGroup } from '../../shared/wording/member-name.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Verdict } from '../../contract/views/findings.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { plainVerdict } from '../finding.ts'
import { joinSentences } from '../wording.ts'

/** Applies if the group has committed offsets, but the lag of every partition is unknown. */
export function judgeUnreadableEndOffsets({ partitions }: GroupDiagnosisContext): Verdict | undefined {
  const isAnyLagKnown = partitions.some(it => it.lag !== null)
  if (!hasCommittedOffsets(partitions) || isAnyLagKnown) return undefined
  return plainVerdict('warn', 'The lag is unknown.', 'The end offsets could not be read.')
}

const hasCommittedOffsets = (partitions: GroupDiagnosisContext['partitions']): boolean =>
  partitions.some(it => it.committed !== null)

/** The protocol types of groups that consume records. The type is empty if the group never had a member. */
const consumingProtocolTypes = ['', 'consumer', 'streams']

/** Applies if the group has no committed offset in any partition. */
export function judgeNoOffsets({ detail: { summary }, partitions, members }: GroupDiagnosisContext): Verdict | undefined {
  if (hasCommittedOffsets(partitions)) return undefined
  const hasMembers = members.length > 0
  const connectedText = `${plural(members.length, 'member')} ${members.length === 1 ? 'is' : 'are'} connected`
  const connectedSentence = hasMembers ? `${connectedText}.` : ''
  if (isShareGroup(summary)) return plainVerdict('muted', 'The share group has no offsets yet.', connectedSentence)
  if (!consumingProtocolTypes.includes(summary.protocolType))
    return describeNonConsumerGroup(summary.protocolType, connectedSentence)
  const areAllTopicsUnreadable = partitions.length > 0 && partitions.every(it => it.endOffset === null)
  if (areAllTopicsUnreadable)
    return plainVerdict('muted', 'The lag is unknown.', 'Its topics could not be read. This user may lack Describe on them.')
  return plainVerdict('muted', 'No offset has been committed yet.', hasMembers ? `${connectedText}, and the lag is unknown.` : '')
}

function describeNonConsumerGroup(protocolType: string, connectedSentence: string): Verdict {
  const clientKind = protocolType === 'connect' ? 'Workers of Kafka Connect' : `Clients of the type ${protocolType}`
  const details = joinSentences(`${clientKind} use it to share their work.`, connectedSentence)
  return plainVerdict('muted', 'This group consumes no records.', details)
}
