// Tracks the getting-started checklist of the Overview page. It has three steps: start the sample shop, a demo application with its own
// topics (`demo`), open the messages of one of those topics (`look`), and connect a client of your own (`connect`).
import { useEffect, useRef } from 'react'
import type { SampleShopView, SampleShopState } from '../../../src-main/contract/views/cluster.ts'
import { useTopics } from '../../bridge/use-topics.ts'
import { useLocalCluster } from '../../common/cluster/local-cluster.ts'
import { openPage, useTabs } from '../../navigation/tabs.ts'
import { usePreferences } from '../../preferences/preferences.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useClientCode } from './connect-line.tsx'
import { texts } from './texts.ts'
import type { TopicSummary } from '../../../src-main/contract/views/topics.ts'

/** Persisted across restarts. */
interface SavedSteps {
  readonly isHidden: boolean
  /** Whether the user has opened the messages of a demo topic. */
  readonly hasLooked: boolean
  /** The sample shop's topics. */
  readonly demo: readonly string[]
  /** Whether one of the user's own clients has connected. */
  readonly hasConnected?: boolean
}

export const noSteps: SavedSteps = { isHidden: false, hasLooked: false, demo: [] }

const isSavedSteps = (value: unknown): value is SavedSteps =>
  typeof value === 'object' && value !== null && 'isHidden' in value && 'hasLooked' in value && 'demo' in value

export type StepName = 'demo' | 'look' | 'connect'

interface FirstSteps {
  readonly done: Readonly<Record<StepName, boolean>>
  /** Undefined if all steps are done. */
  readonly next: StepName | undefined
  /** The steps are shown only to users who have no data of their own. */
  readonly isShown: boolean
}

interface FirstStepsInput {
  readonly memory: SavedSteps
  readonly topics: readonly Pick<TopicSummary, 'name' | 'internal' | 'records'>[]
  readonly shop: SampleShopState | undefined
  /** Whether a client that is not part of this app has connected. */
  readonly hasOtherClients: boolean
}

/** A step counts as done while its result exists, so deleting the sample shop reopens that step. */
export function computeFirstSteps({ memory, topics, shop, hasOtherClients }: FirstStepsInput): FirstSteps {
  const ownTopics = topics.filter(topic => !topic.internal && !memory.demo.includes(topic.name))
  const done = {
    demo: shop === 'running' || topics.some(topic => memory.demo.includes(topic.name)),
    look: memory.hasLooked,
    connect: memory.hasConnected === true || hasOtherClients,
  }
  const next = (['demo', 'look', 'connect'] as const).find(step => !done[step])
  const hasOwnData = ownTopics.some(topic => (topic.records ?? 0) > 0)
  return { done, next, isShown: !memory.isHidden && !done.connect && !hasOwnData }
}

const words = texts.firstSteps

export interface FirstStepsState extends FirstSteps {
  readonly memory: SavedSteps
  readonly hide: () => void
  readonly remember: (patch: Partial<SavedSteps>) => void
}

/** Returns undefined until the topics have loaded. */
export function useFirstSteps(connection: string, shop?: SampleShopView): FirstStepsState | undefined {
  const isLoaded = usePreferences(state => state.isLoaded)
  const [memory, setMemory] = useRemembered('first-steps', noSteps, isSavedSteps)
  const topics = useTopics(connection)
  const hasOtherClients = useLocalCluster(({ local }) => local?.hasOtherClients === true)
  if (!isLoaded || topics?.isWhole !== true) return undefined
  // The shop's topics exist shortly before it is reported as running. They must not count as the user's own data meanwhile.
  const memoryWithShop = shop === undefined || shop.state === 'absent' ? memory : { ...memory, demo: shop.topics }
  return {
    ...computeFirstSteps({ memory: memoryWithShop, topics: topics.topics, shop: shop?.state, hasOtherClients }),
    memory,
    hide: () => setMemory({ ...memory, isHidden: true }),
    remember: patch => setMemory({ ...memory, ...patch }),
  }
}

/** Records when the user opens the demo messages, and shows a toast when all steps are done. */
export function useStepTracking(steps: FirstStepsState | undefined): void {
  const route = useTabs(state => state.tabs.find(tab => tab.id === state.activeId)?.route)
  const isViewingDemo = route?.kind === 'topic' && route.view === 'messages' && steps?.memory.demo.includes(route.topic) === true
  useEffect(() => {
    if (isViewingDemo && !steps?.memory.hasLooked) steps.remember({ hasLooked: true })
  }, [isViewingDemo, steps])
  const isConnected = steps?.done.connect === true
  useEffect(() => {
    if (isConnected && steps?.memory.hasConnected !== true) steps?.remember({ hasConnected: true })
  }, [isConnected, steps])
  const wasShown = useRef(false)
  const isShown = steps?.isShown
  const isDone = steps?.next === undefined && steps !== undefined
  useEffect(() => {
    if (isShown === undefined) return
    if (wasShown.current && !isShown && isDone) toast({ level: 'info', title: words.allDone, detail: words.allDoneDetail })
    wasShown.current = isShown
  }, [isShown, isDone])
}

/** Opens the example code dialog on the Overview page. */
export function showClientCode(connection: string): void {
  openPage({ kind: 'overview', connection })
  useClientCode.setState({ isOpen: true })
}
