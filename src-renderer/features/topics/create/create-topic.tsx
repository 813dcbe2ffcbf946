import { useMemo, useState } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { FailureText, Skeleton } from '../../../widgets/display/states.tsx'
import { texts as common } from '../../../widgets/texts.ts'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { ConfigList } from '../config/config-list.tsx'
import {
  buildCreateInput,
  emptyCreateForm,
  errorsFromFailure,
  validateCreateForm,
  hasErrors,
  mergeErrors,
  type CreateForm,
  type FormErrors,
} from './create-form.ts'
import { ReplicaLayout } from '../partitions/replica-layout.tsx'
import { CreateTopicFields } from './create-topic-fields.tsx'
import { useCreationPreview, type CreationPreview } from './use-creation-preview.ts'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const words = texts.create

export interface CreateTopicProps {
  readonly connection: string
  /** The names of existing topics. */
  readonly known: readonly string[]
  /** The topic to clone, or null to start with an empty form. A clone copies the partition count, replication factor and config. */
  readonly like: string | null
  readonly onClose: () => void
}

/** The dialog that creates a topic. When cloning a topic, it loads that topic's settings before showing the form. */
export function CreateTopicDialog(props: CreateTopicProps) {
  const { connection, like } = props
  const detail = useCall('topics.detail', like === null ? null : { connection, topic: like })
  const config = useCall('topics.config', like === null ? null : { connection, topic: like })
  if (like === null) return <CreateTopicForm {...props} initial={emptyCreateForm} />
  if (detail.data === undefined || config.data === undefined)
    return (
      <Dialog title={words.title} isOpen onClose={props.onClose} widthPx={680}>
        <NotLoaded failure={detail.failure ?? config.failure} skeletonLines={8} />
      </Dialog>
    )
  const overrides = config.data.filter(entry => entry.source === 'topic' && entry.value !== null)
  const initial = {
    name: '',
    partitions: String(detail.data.partitionCount),
    replicationFactor: String(detail.data.replicationFactor),
    configs: Object.fromEntries(overrides.map(entry => [entry.name, entry.value ?? ''])),
  }
  return <CreateTopicForm {...props} initial={initial} />
}

/** Takes the place of content that is still loading, or has failed to load. */
const NotLoaded = ({ failure, skeletonLines }: { readonly failure: Failure | undefined; readonly skeletonLines: number }) =>
  failure === undefined ? <Skeleton lines={skeletonLines} /> : <FailureText failure={failure} />

/** Errors have three sources: the local validation, a dry run on the cluster (the `preview`), and a failed attempt to create the topic. */
function CreateTopicForm(props: CreateTopicProps & { readonly initial: CreateForm }) {
  const { connection, known, like, onClose, initial } = props
  const definitions = useCall('topics.configDefinitions', { connection })
  const [form, setForm] = useState(initial)
  // The errors of the last failed attempt to create the topic. They are shown until the form changes.
  const [rejection, setRejection] = useState<{ readonly form: CreateForm; readonly errors: FormErrors } | null>(null)
  const [hasSubmitted, setSubmitted] = useState(false)
  const [isRunning, setRunning] = useState(false)
  // When cloning, expand all settings, so that the differences from the defaults are visible.
  const [isAllOpen, setAllOpen] = useState(like !== null)
  const localErrors = useMemo(() => validateCreateForm(form, known, definitions.data ?? []), [form, known, definitions.data])
  const preview = useCreationPreview(connection, form, localErrors)
  const clusterErrors = rejection?.form === form ? rejection.errors : preview.errors
  // The name starts out empty, which is shown as an error only after the user has submitted.
  const showsNameError = hasSubmitted || form.name !== ''
  const errors = mergeErrors(showsNameError ? localErrors : withoutNameError(localErrors), clusterErrors)
  const create = async () => {
    setSubmitted(true)
    if (hasErrors(localErrors) || isRunning) return
    setRunning(true)
    try {
      await createTopic(connection, form, preview.replicas)
      onClose()
    } catch (error) {
      setRejection({ form, errors: errorsFromFailure(failureOf(error), form) })
    } finally {
      setRunning(false)
    }
  }
  return (
    <FormDialog
      title={words.title}
      isOpen
      onClose={onClose}
      widthPx={680}
      onSubmit={() => void create()}
      note={errors.other !== undefined && <FailureText failure={{ code: 'BROKER', message: errors.other }} />}
      action={words.title}
      disabled={isRunning}
    >
      {like !== null && <p className="muted">{words.cloneHint(like)}</p>}
      <CreateTopicFields form={form} errors={errors} known={known} definitions={definitions.data ?? []} onChange={setForm} />
      <ReplicaLayout replicas={preview.replicas} />
      {definitions.data === undefined ? (
        <NotLoaded failure={definitions.failure} skeletonLines={5} />
      ) : (
        <details className={styles.all} open={isAllOpen} onToggle={event => setAllOpen(event.currentTarget.open)}>
          <summary>{words.all}</summary>
          {isAllOpen && (
            <ConfigList
              definitions={definitions.data}
              values={form.configs}
              errors={errors.configs}
              onChange={configs => setForm({ ...form, configs })}
            />
          )}
        </details>
      )}
    </FormDialog>
  )
}

/** Sends the previewed replica assignment, so that the topic gets exactly that one. */
async function createTopic(connection: string, form: CreateForm, replicas: CreationPreview['replicas']): Promise<void> {
  const assignment = replicas?.map(partition => [...partition]) ?? null
  const created = await bridge.call('topics.create', { connection, topic: form.name, ...buildCreateInput(form), assignment })
  showToast({
    level: 'info',
    title: words.created(created.name),
    detail: words.createdDetail(created.partitionCount, created.replicationFactor),
    action: { label: common.open, run: () => openPage({ kind: 'topic', connection, topic: created.name, view: 'messages' }) },
  })
}

const withoutNameError = ({ name: _name, ...others }: FormErrors): FormErrors => others
