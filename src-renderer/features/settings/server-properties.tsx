import { useMemo, useState } from 'react'
import type { ServerPropertyView } from '../../../src-main/contract/views/local-cluster.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { boundsText, configError } from '../../common/configs/config-rules.ts'
import { rawValue, readableValue, valueMeaning } from '../../common/configs/config-value-text.ts'
import { plainSetting } from '../../common/configs/typed-setting.ts'
import { runTask } from '../../tasks/tasks.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { EditableValue } from '../../widgets/controls/editable-value.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Facts } from '../../widgets/layout/layout.tsx'
import { Chip } from '../../widgets/display/marks.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { Banner, EmptyState, Loaded } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { SettingsSection } from './setting-row.tsx'
import styles from './settings.module.css'
import { texts } from './texts.ts'

const words = texts.properties

const refreshIntervalMs = 5_000

/** Lists the server properties shared by all local brokers. A broker reads them at startup. */
export function ServerPropertiesSection() {
  const state = useCall('local.properties', undefined, { refreshMs: refreshIntervalMs })
  const [edited, setEdited] = useState<ServerPropertyView | null>(null)
  const columns = useMemo(() => buildColumns(setEdited), [])
  return (
    <SettingsSection title={words.title}>
      <Loaded state={state} lines={6}>
        {response =>
          response === null ? (
            <p className="muted">{texts.noCluster}</p>
          ) : (
            <>
              {response.runningWithOthers.length > 0 && <RestartBanner brokers={response.runningWithOthers} />}
              <div className={styles.properties}>
                <DataTable
                  {...words.table}
                  rows={sortChangedFirst(response.properties)}
                  columns={columns}
                  rowKey={property => property.name}
                  storageKey="settings.serverProperties"
                  onOpen={setEdited}
                  rowMenu={property => [{ label: words.edit, run: () => setEdited(property) }]}
                  empty={<EmptyState title={words.none}>{words.noneDetail}</EmptyState>}
                />
              </div>
              <p className="muted">{words.whenTaken}</p>
            </>
          )
        }
      </Loaded>
      {edited !== null && (
        <EditProperty
          key={edited.name}
          property={edited}
          onClose={() => {
            setEdited(null)
            void state.reload()
          }}
        />
      )}
    </SettingsSection>
  )
}

/** Lists the brokers that are still running with earlier values. Offers a rolling restart, so that the cluster stays available. */
function RestartBanner({ brokers }: { readonly brokers: readonly number[] }) {
  const [isRunning, setRunning] = useState(false)
  async function* restartEach(signal: AbortSignal) {
    try {
      for (const [index, brokerId] of brokers.entries()) {
        if (signal.aborted) break
        yield { fraction: index / brokers.length, detail: words.restartingNow(brokerId) }
        await bridge.call('local.restartBroker', { brokerId })
      }
    } catch (error) {
      const { message, hint } = failureOf(error)
      toast({ level: 'error', title: words.notRestarted, detail: [message, hint].filter(Boolean).join(' ') })
    }
  }
  const restart = () =>
    runTask({ title: words.restarting, run: restartEach, status: it => it, onChange: it => setRunning(it.phase === 'running') })
  return (
    <Banner
      tone="warn"
      actions={
        <Button disabled={isRunning} onClick={() => void restart()}>
          {words.restart}
        </Button>
      }
    >
      {words.outdated(brokers)}
    </Banner>
  )
}

const { sources } = words

/** Properties that the user has set come first, then those that the app has set, and then Kafka's defaults. */
const rankBySource = { settings: 0, 'command-line': 0, app: 1, default: 2 } as const
const sortChangedFirst = (properties: readonly ServerPropertyView[]) =>
  properties.toSorted((a, b) => rankBySource[a.source] - rankBySource[b.source])

const buildColumns = (edit: (property: ServerPropertyView) => void): readonly Column<ServerPropertyView>[] => [
  { id: 'name', title: words.columns.name, widthPx: 250, grows: true, mono: true, value: property => property.name },
  {
    id: 'value',
    title: words.columns.value,
    widthPx: 140,
    mono: true,
    value: ({ value }) => rawValue(value),
    render: property => (
      <EditableValue label={words.editNamed(property.name)} onEdit={() => edit(property)}>
        <span className={property.value === null ? 'faint' : undefined}>{readableValue(property.name, property.value)}</span>
      </EditableValue>
    ),
  },
  {
    id: 'source',
    title: words.columns.source,
    widthPx: 118,
    value: property => sources[property.source],
    render: ({ source }) =>
      source === 'settings' || source === 'command-line' ? (
        <Chip>{sources[source]}</Chip>
      ) : (
        <span className="muted">{sources[source]}</span>
      ),
  },
  {
    id: 'documentation',
    title: words.columns.documentation,
    widthPx: 220,
    grows: true,
    spare: 1,
    value: property => property.documentation,
    render: property => <span className="muted">{property.documentation}</span>,
  },
]

interface EditPropertyProps {
  readonly property: ServerPropertyView
  readonly onClose: () => void
}

/** Edits a server property. The value is validated here as the user types, and again by the main process before it is saved. */
function EditProperty({ property, onClose }: EditPropertyProps) {
  const { name, source } = property
  const [typed, setTyped] = useState(property.value ?? '')
  const error = configError(property, typed)
  // An amount that was typed with a unit is converted to the plain number that Kafka expects.
  const value = plainSetting(name, typed)
  const isSetOnCommandLine = source === 'command-line'
  const { run: save, failure } = useAction(async (change: { set?: Record<string, string>; reset?: string[] }) => {
    await bridge.call('local.setProperties', change)
    onClose()
  })
  const isSame = value === property.value
  return (
    <FormDialog
      title={words.editTitle(name)}
      isOpen
      onClose={onClose}
      onSubmit={() => void save({ set: { [name]: value } })}
      failure={failure}
      note={source === 'settings' && <Button onClick={() => void save({ reset: [name] })}>{words.backToDefault}</Button>}
      action={words.save}
      disabled={isSetOnCommandLine || isSame || error !== undefined}
    >
      <p className="muted">{property.documentation}</p>
      <ValueField property={property} value={typed} error={error} onChange={setTyped} />
      <Facts
        facts={[
          [words.defaultValue, readableValue(name, property.defaultValue)],
          [words.allowed, property.choices === null ? boundsText(property) : property.choices.join(', ')],
        ]}
      />
      <span className="faint">{isSetOnCommandLine ? words.fixed : words.whenTaken}</span>
    </FormDialog>
  )
}

interface ValueFieldProps {
  readonly property: ServerPropertyView
  readonly value: string
  readonly error: string | undefined
  readonly onChange: (value: string) => void
}

function ValueField({ property, value, error, onChange }: ValueFieldProps) {
  const { name, choices, type } = property
  if (choices !== null && type !== 'list' && choices.includes(value))
    return (
      <Select
        label={name}
        value={value}
        options={choices.map(choice => ({ value: choice, label: choice }))}
        onChange={onChange}
      />
    )
  const hint = valueMeaning(name, plainSetting(name, value)) ?? undefined
  return <TextField label={name} hideLabel mono autoFocus value={value} error={error} hint={hint} onChange={onChange} />
}
