import { useId } from 'react'
import { scanWorkersKey } from '../../../src-main/contract/limits.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { Bar, Page, Scroll, Title } from '../../widgets/layout/layout.tsx'
import { FailureState, Skeleton } from '../../widgets/display/states.tsx'
import { AboutLine } from './about-line.tsx'
import { ClusterRows } from './cluster-rows.tsx'
import { CustomDecodersSection } from './custom-decoders-section.tsx'
import { SavedSection } from './saved-section.tsx'
import { SchemasSection } from './schemas-section.tsx'
import { ServerPropertiesSection } from './server-properties.tsx'
import { SettingsSection, SettingRow } from './setting-row.tsx'
import styles from './settings.module.css'
import { texts } from './texts.ts'
import { saveUiState, setPreferences, usePreferences } from '../../preferences/preferences.ts'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { TimeZoneSelect } from '../../widgets/controls/time-zone-select.tsx'

const words = texts.appearance
const densities = (['compact', 'comfortable'] as const).map(value => ({ value, label: words.densities[value] }))

function AppearanceSection() {
  const { theme, density, timeZone } = usePreferences(state => state.preferences)
  const name = useId()
  return (
    <SettingsSection title={words.title}>
      <div className={styles.themes} role="radiogroup" aria-label={words.theme}>
        {(['light', 'dark', 'system'] as const).map(value => (
          <label key={value}>
            <input type="radio" name={name} checked={value === theme} onChange={() => setPreferences({ theme: value })} />
            <span className={styles.preview}>
              <ThemePreview theme={value === 'dark' ? 'dark' : 'light'} />
              {value === 'system' && <ThemePreview theme="dark" />}
            </span>
            {words.themes[value]}
          </label>
        ))}
      </div>
      <SettingRow name={words.rows}>
        <Segmented label={words.rows} options={densities} value={density} onChange={next => setPreferences({ density: next })} />
      </SettingRow>
      <SettingRow name={words.timeZone}>
        <TimeZoneSelect value={timeZone} onChange={next => setPreferences({ timeZone: next })} className={styles.zone} />
      </SettingRow>
    </SettingsSection>
  )
}

const coreLimits = ['auto', '1', '2', '4', '8'].map(value => ({ value, label: value === 'auto' ? 'Automatic' : value }))

function SearchSection() {
  const limit = usePreferences(state => state.preferences.window[scanWorkersKey] ?? 'auto')
  return (
    <SettingsSection title="Searches">
      <SettingRow
        name="Maximum cores"
        note="Shared by all running searches, statistics and exports. Automatic allows most of this computer’s cores."
      >
        <Segmented
          label="Maximum cores"
          options={coreLimits}
          value={limit}
          onChange={next => saveUiState(scanWorkersKey, next === 'auto' ? null : next)}
        />
      </SettingRow>
    </SettingsSection>
  )
}

/** Each preview shows its own theme regardless of the active one, so it cannot use the UI's color tokens. */
const colours = {
  light: { frame: '#f1f2f4', panel: '#ffffff', line: '#c9cfd8', text: '#1a1e25', accent: '#0d7266' },
  dark: { frame: '#0b0d11', panel: '#12151a', line: '#3a424e', text: '#e4e8ee', accent: '#4ccab7' },
} as const

function ThemePreview({ theme }: { readonly theme: keyof typeof colours }) {
  const { frame, panel, line, text, accent } = colours[theme]
  return (
    <svg viewBox="0 0 176 98" aria-hidden>
      <rect width="176" height="98" fill={frame} />
      <rect x="60" y="10" width="124" height="96" rx="7" fill={panel} stroke={line} strokeOpacity="0.5" />
      <g strokeWidth="5" strokeLinecap="round">
        <path d="M11 18h27M11 44h21" stroke={line} />
        <path d="M11 31h37" stroke={accent} />
        <path d="M75 25h52" stroke={text} strokeWidth="7" />
      </g>
      <path d="M72 84l13-5 12 6 13-18 12 8 13-3 13 9 12-11 18 3v27H72z" fill="#4f82d255" stroke="#4f82d2" strokeWidth="1.5" />
    </svg>
  )
}

export function SettingsPage() {
  const { data: local, failure } = useLatest('local.watch', { skipsDelays: true })
  const hasCluster = local !== undefined && local.brokers.length > 0
  return (
    <Page label={texts.title}>
      <Bar isOpen>
        <Title>{texts.title}</Title>
      </Bar>
      <Scroll>
        <div className={styles.page}>
          <div>
            <AppearanceSection />
            <SchemasSection hasCluster={hasCluster} />
            <CustomDecodersSection />
            <SavedSection />
            <SearchSection />
          </div>
          <div>
            <SettingsSection title={texts.cluster.title}>
              {local === undefined && (failure === undefined ? <Skeleton lines={3} /> : <FailureState failure={failure} />)}
              {local !== undefined && (hasCluster ? <ClusterRows local={local} /> : <p className="muted">{texts.noCluster}</p>)}
            </SettingsSection>
            {hasCluster && <ServerPropertiesSection />}
          </div>
        </div>
      </Scroll>
      <AboutLine />
    </Page>
  )
}
