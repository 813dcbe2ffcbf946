import { useState } from 'react'
import { topicOfSubject } from '../../../src-main/shared/subject-topics.ts'
import type { VersionName } from '../../../src-main/contract/views/registry.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { ConfirmDialog } from '../../widgets/dialogs/confirm.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { formatAgo } from '../../../src-main/shared/text/numbers.ts'
import { FailureText, useNow } from '../../widgets/display/states.tsx'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { formatList } from '../../../src-main/shared/text/lists.ts'
import { texts } from './texts.ts'
import styles from './schemas.module.css'

const deletionTexts = texts.deletion
/** The most topics to search for records if the subject name does not identify a topic. */
const topicsMax = 200

interface DeleteDialogProps {
  readonly connection: string
  readonly subject: string
  readonly versions: readonly VersionName[]
  /** Null means the whole subject. */
  readonly version: number | null
  readonly onClose: () => void
  /** `isGone` is true if the subject no longer exists at all. */
  readonly onDeleted: (isGone: boolean) => void
}

/** Confirms a deletion, and shows which topics and schemas still use the schema. */
export function DeleteDialog({ connection, subject, versions, version, onClose, onDeleted }: DeleteDialogProps) {
  const toDelete = versions.filter(it => version === null || it.version === version)
  // Versions that are already soft-deleted can only be deleted permanently.
  const isSoftDeleted = toDelete.every(it => it.isDeleted)
  const [isPermanentChosen, setPermanentChosen] = useState(false)
  const isPermanent = isSoftDeleted || isPermanentChosen
  const targetName = version === null ? subject : texts.subject.versionOf(subject, version)
  const run = async () => {
    await bridge.call('registry.delete', { connection, subject, version, isPermanent })
    showToast({ level: 'info', title: isPermanent ? deletionTexts.permanentDone : deletionTexts.done, detail: targetName })
    onDeleted(isPermanent && toDelete.length === versions.length)
  }
  return (
    <ConfirmDialog
      title={version === null ? deletionTexts.subjectTitle : deletionTexts.versionTitle}
      isOpen
      onClose={onClose}
      action={isPermanent ? deletionTexts.permanentAction : deletionTexts.action}
      {...(isPermanent ? { typeToConfirm: subject } : {})}
      run={run}
    >
      <div className={styles.form}>
        <p>
          <b className="mono">{targetName}</b> {isPermanent ? deletionTexts.permanentEffect : deletionTexts.effect}
        </p>
        <Uses connection={connection} subject={subject} version={version} />
        <Referrers connection={connection} subject={subject} versions={toDelete} />
        {!isSoftDeleted && <Checkbox label={deletionTexts.permanentOption} checked={isPermanent} onChange={setPermanentChosen} />}
      </div>
    </ConfirmDialog>
  )
}

interface UsesProps {
  readonly connection: string
  readonly subject: string
  readonly version: number | null
}

/** Lists the topics whose recent records use the schema. If the subject is named after a topic, only that topic is searched. */
function Uses({ connection, subject, version }: UsesProps) {
  const nowMs = useNow(10_000)
  const allTopics = useTopicSummaries(connection)
  const names = allTopics?.filter(topic => !topic.internal).map(({ name }) => name)
  const subjectTopic = topicOfSubject(subject, name => names?.includes(name) === true)
  const topics = subjectTopic === undefined ? names?.slice(0, topicsMax) : [subjectTopic.topic]
  const { data, failure } = useCall('registry.uses', topics === undefined ? null : { connection, subject, version, topics })
  if (failure !== undefined) return <FailureText failure={failure} />
  if (data === undefined) return <p className="muted">{deletionTexts.checkingRecords}</p>
  return (
    <div className={styles.names}>
      {data.uses.length === 0 && <span className="muted">{deletionTexts.unused(subjectTopic?.topic, data.topics)}</span>}
      {data.uses.map(use => (
        <span key={`${use.topic} ${use.part} ${use.version}`} className="warn">
          {deletionTexts.used(use.topic, use.records, texts.list.parts[use.part], use.version, formatAgo(use.timestampMs, nowMs))}
        </span>
      ))}
      {data.missing.length > 0 && <span className="warn">{texts.recordCheck.missing(data.missing.join(' · '))}</span>}
    </div>
  )
}

/**
 * Lists the schemas that reference the newest version being deleted. Older versions are not checked here: if one is referenced, the
 * registry rejects the deletion and names the referencing schemas.
 */
function Referrers({
  connection,
  subject,
  versions,
}: { readonly versions: readonly VersionName[] } & Omit<UsesProps, 'version'>) {
  const version = versions.at(-1)?.version
  const { data } = useCall('registry.referrers', version === undefined ? null : { connection, subject, version })
  if (data === undefined || data.length === 0) return null
  const names = data.map(it =>
    it.subject === null ? texts.subject.id(it.id) : texts.subject.versionOf(it.subject, it.version ?? 0),
  )
  return <p className="bad">{deletionTexts.referred(formatList(names, 10))}</p>
}
