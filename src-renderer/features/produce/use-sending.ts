import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { useKeyPartition } from './partition-choice.tsx'
import { isTemplate, produceInput, type ProduceForm } from './produce-form.ts'
import { validateForm } from './validate-form.ts'
import { useProduceRun } from './run-progress.tsx'
import { useSends } from './send-list.tsx'
import { addWriteWarnings, templateStatus, type FormStatus, findRecordStatus } from './form-status.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useWriteCheck } from './use-write-check.ts'

/** Whether the form is sent as a single record, or is the template for many. */
export type ProduceMode = 'one' | 'many'

/** The number of recent records that are examined to learn the usual format of a topic. */
const formatSampleRecords = 1_000

interface SendingInput {
  readonly connection: string
  readonly topic: string
  readonly mode: ProduceMode
  readonly form: ProduceForm
}

/**
 * Validates and sends the record of the produce form. While the user types, it is checked here, and then in the main process, for
 * example against the topic's schema. Sending repeats the second check, and only goes ahead if that finds nothing new to show the user.
 */
export function useSending(sendingInput: SendingInput) {
  const { connection, topic, mode, form } = sendingInput
  const readOnlyReason = useReadOnlyReason(connection)
  const timeZone = useTimeZone()
  // `send` produces a single record, and adds it to the list `sends`. A run produces many records in the background.
  const { sends, send } = useSends()
  const run = useProduceRun()

  const fieldProblems = mode === 'one' ? validateForm(form, timeZone) : {}
  const localProblem = readOnlyReason ?? Object.values(fieldProblems)[0]
  const request = { ...produceInput(connection, topic, form, timeZone), ...(mode === 'many' && { fillPlaceholders: true }) }
  // The verdict is the result of the main process's check. `confirm` repeats that check, and resolves to whether sending may go ahead.
  const { verdict, confirm, forget: forgetVerdict } = useWriteCheck(localProblem === undefined ? request : null)
  const disabledReason = localProblem ?? verdict?.problem ?? undefined
  const formStatus = useFormStatus(sendingInput, disabledReason)
  // A key with placeholders is only known once it is sent, so its partition cannot be predicted.
  const isKeyKnown = mode === 'one' && !isTemplate(form, form.key)
  const keyPartition = useKeyPartition(connection, topic, isKeyKnown ? form.key : undefined)

  const submit = () => {
    if (mode === 'one' && disabledReason === undefined)
      void confirm(request).then(isConfirmed => (isConfirmed ? send(request, form) : undefined))
  }
  const startRun: typeof run.start = async bulkRequest => {
    const isConfirmed = await confirm({ ...bulkRequest, fillPlaceholders: true })
    return isConfirmed ? run.start(bulkRequest) : undefined
  }
  return {
    readOnlyReason,
    fieldProblems,
    disabledReason,
    keyPartition,
    status: addWriteWarnings(formStatus, form, verdict?.warnings ?? []),
    sends,
    run: { ...run, start: startRun },
    submit,
    forgetVerdict,
  }
}

/** Returns the form's status message. A single record is also compared with the usual field types of the topic's recent records. */
function useFormStatus({ connection, topic, mode, form }: SendingInput, disabledReason: string | undefined): FormStatus {
  const usualTypes = useCall('records.usualTypes', { connection, topic, records: formatSampleRecords }).data
  return mode === 'many' && disabledReason === undefined ? templateStatus : findRecordStatus(form, disabledReason, usualTypes)
}
