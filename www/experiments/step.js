// Takes one step of an experiment, and leads back to what the step needs whenever that is lacking.

import { Astray, EVERY_MS, PATIENCE_MS, clock, guards, isOverdue, isSetback, noticeOf, sleep, valueOf } from "./lab.js";
import { HEALTHY, firstLack, fits, keepsSettings, memberIds, sameRun } from "./needs.js";
import { offerKey } from "./writes.js";

/** How often a repair may fail before the page gives up. */
const REPAIRS_MAX = 4;
/** Reports of one change arrive one by one. So the guide looks again after this time before it speaks of a lack. */
const SECOND_LOOK_MS = 150;
const BUSY = "Working…";

/**
 * @typedef {object} Run What all steps of a run share.
 * @property {Tabraft.Experiment} experiment
 * @property {Tabraft.Lab} lab
 * @property {Tabraft.How & { paced: boolean }} how
 * @property {import("./lab.js").Guidance} guidance
 * @property {{ hasBegun: boolean, notice: string }} progress
 * @property {Tabraft.Tell} tell
 * @property {() => void} stay Throws `Moved` if another tab has taken over.
 */

export class Attempt {
  #run;
  #step;
  #number;
  #told = "";
  #isLacking = true;
  /** Until `before` has noted the cluster's state and the form has its key, the step would miss an action. So the guide must not ask for one yet. */
  #isPreparing;

  /** @param {Run} run @param {number} number */
  constructor(run, number) {
    this.#run = run;
    this.#number = number;
    this.#step = run.experiment.steps[number];
    this.#isPreparing = Boolean(this.#step.ask) && !run.how.byItself;
  }

  /** Returns what was seen. Throws `Astray` if this step or an earlier one must be taken again. */
  async take() {
    const { lab, how, guidance, progress } = this.#run;
    const step = this.#step;
    guidance.wantsNext = false;
    // Without words, the guide offers Show me. It must not do that before the needs are met.
    this.#say(this.#isPreparing || (how.paced && step.page && step.needs) ? BUSY : "");
    guards.set(lab, async (/** @type {Tabraft.Status} */ status) => {
      const lack = await this.#lack(status);
      if (lack && !lack.passes) throw new Astray(lack.back === undefined ? "The step was interrupted." : lack.words, lack.back);
    });
    try {
      const status = await this.#meetNeeds();
      if (step.needs) lab.memberIds ??= memberIds(status);
      if (!progress.hasBegun) await step.before?.(lab);
      if (!how.byItself && typeof step.at === "string" && step.at.split(" ").includes("put")) await offerKey(lab);
      progress.hasBegun = true;
      await lab.keep();
      this.#isPreparing = false;
      return await (step.stoppable ? this.#untilStopped() : step.look ? this.#byPage() : this.#byPerson());
    } finally {
      guards.delete(lab);
      guidance.onHelp = undefined;
    }
  }

  /** @param {string} words */
  #say(words, at = "", isDetour = false) {
    const more = { notice: this.#run.progress.notice, isDetour, isPreparing: this.#isPreparing };
    const told = JSON.stringify([words, at, more]);
    if (told !== this.#told) this.#run.tell(this.#number, "now", words, at, more);
    this.#told = told;
  }

  /** @param {Tabraft.Status} status */
  async #lack(status) {
    const { experiment, lab } = this.#run;
    if (!this.#step.needs) return;
    const atFirst = this.#number === 0 && !lab.memberIds ? [...HEALTHY, fits(experiment)] : [];
    return firstLack([sameRun, keepsSettings(experiment), ...atFirst, ...this.#step.needs], lab, status);
  }

  /** Waits until nothing is lacking, and returns the status. Repairs the cluster if the person has asked for help. */
  async #meetNeeds() {
    const { lab, how, guidance, progress } = this.#run;
    const beganMs = await clock();
    for (let before, failures = 0; ; await sleep(SECOND_LOOK_MS)) {
      const status = await lab.status({ isGuarded: false });
      const lack = await this.#lack(status);
      this.#isLacking = Boolean(lack);
      if (!lack) return status;
      if (how.byItself && (await isOverdue(beganMs, PATIENCE_MS))) throw new Error(lack.words);
      const isNew = lack.words !== before;
      before = lack.words;
      if (isNew) continue;
      if (lack.back !== undefined) throw new Astray(lack.words, lack.back);
      if (!lack.repair || !((how.byItself && !lack.isOnRequest) || guidance.wantsHelp)) {
        this.#say(lack.words, lack.at, !lack.passes);
        continue;
      }
      this.#say(BUSY);
      before = undefined;
      try {
        await lack.repair();
      } catch (error) {
        if (!isSetback(error)) throw error;
        if (++failures < REPAIRS_MAX) continue;
        if (how.byItself) throw error;
        progress.notice = noticeOf(error);
        guidance.wantsHelp = false;
      }
    }
  }

  /** Stopping ends only this step, so that the later ones can evaluate it. */
  async #untilStopped() {
    const { lab, how, guidance, progress, stay } = this.#run;
    lab.goOn();
    /** @type {Tabraft.Notify} */
    const notify = (words) => {
      progress.notice = words;
      this.#say("");
    };
    const isStopped = () => {
      stay();
      return guidance.wantsHelp || guidance.signal.aborted;
    };
    return this.#step.look?.(lab, notify, { ...how, isStopped });
  }

  async #byPage() {
    const { lab, how, guidance, progress } = this.#run;
    const { page, at, notice } = this.#step;
    for (; ; await sleep(EVERY_MS)) {
      if (notice) progress.notice = await valueOf(notice, lab);
      this.#say("", valueOf(at, lab, await this.#meetNeeds()));
      guidance.wantsHelp = false;
      if (!how.paced || !page || guidance.wantsNext) break;
    }
    /** @type {Tabraft.Notify} */
    const notify = (words) => {
      progress.notice = words;
      this.#say(BUSY);
    };
    if (how.paced && page) notify(progress.notice);
    return this.#confirmed(await this.#step.look?.(lab, notify));
  }

  /** What was seen counts only if the needs are still met. @template T @param {T} seen */
  async #confirmed(seen) {
    if (this.#step.needs) await this.#run.lab.status();
    return seen;
  }

  /** Waits until a person has taken the step, or takes it for them. */
  async #byPerson() {
    const { lab, how, guidance, progress } = this.#run;
    const step = this.#step;
    /** @type {Promise<unknown> | undefined} */
    let acting;
    const act = () => (acting ??= (async () => step.act?.(lab, how))());
    // A button acts on what `seen` has found. In a new tab, the lab still has what the last tab found.
    let canAct = !step.button;
    // The loop reports a failure.
    if (step.button && !how.byItself) guidance.onHelp = () => this.#isLacking || !canAct || act().catch(() => {});
    if (how.byItself) await act();
    const beganMs = await clock();
    for (; ; await sleep(EVERY_MS)) {
      if (how.byItself && (await isOverdue(beganMs, PATIENCE_MS))) throw new Error(`Gave up after ${PATIENCE_MS / 1000} s: the step had no effect.`);
      const status = await this.#meetNeeds();
      try {
        if (!how.byItself && guidance.wantsHelp && canAct) {
          progress.notice = "";
          if (!step.button) this.#say(BUSY);
          await act().finally(() => {
            acting = undefined;
            // Otherwise a second press could repeat a step that is already taken.
            canAct = !step.button;
            // Asking again while the page acts doesn't count.
            guidance.wantsHelp = false;
          });
          continue;
        }
        const broken = await step.broken?.(lab, status);
        if (broken) throw new Error(broken);
        const seen = await step.seen?.(lab, status);
        canAct = true;
        if (seen) return await this.#confirmed(seen);
        if (how.canMove) await lab.keep();
        this.#say(step.wait?.(lab, status) || "", valueOf(step.at, lab, status));
      } catch (error) {
        if (!step.needs || !isSetback(error) || (error instanceof Astray && error.back !== undefined)) throw error;
        progress.notice = noticeOf(error);
        this.#say("");
      }
    }
  }
}
