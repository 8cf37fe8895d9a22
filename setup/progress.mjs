// @ts-check
/** Shows what set-up is doing: lines that are updated on a terminal, plain lines elsewhere. */

/** Milliseconds between two reports of a long step if there is no terminal. */
const reminderMs = 30_000;
const redrawMs = 200;

/**
 * @typedef {object} Output
 * @property {(text: string) => unknown} write
 * @property {boolean} [isTTY]
 * @property {number} [columns]
 */

export class Progress {
  /** @type {number} */ #begun = 0;
  /** @type {number} */ #total;
  /** @type {Output} */ #output;
  /** @type {() => number} */ #now;
  /** Returns the current line of each running step. @type {Set<() => string>} */ #running = new Set();
  /** Number of lines on the terminal that the next update replaces. @type {number} */ #drawn = 0;
  /** @type {boolean} */ #failed = false;
  /** @type {number} */ #lastLine = 0;

  /**
   * @param {{total: number, output?: Output, now?: () => number}} options
   */
  constructor({ total, output = process.stderr, now = () => performance.now() }) {
    this.#total = total;
    this.#output = output;
    this.#now = now;
  }

  /**
   * Runs a step and reports its progress. Several steps can run in parallel.
   * @template T
   * @param {string} title
   * @param {(detail: (text: string) => void, warn: (text: string) => void) => Promise<T>} work reports its progress with `detail`, and
   *   prints a line that stays with `warn`
   * @returns {Promise<T>}
   */
  async step(title, work) {
    this.#begun += 1;
    const head = `[${this.#begun}/${this.#total}] ${title}`;
    const started = this.#now();
    let detail = '';
    let reminded = '';
    const remind = () => {
      // Skips printing a step's progress if it has not changed and other output appeared recently.
      if (detail !== '' && detail === reminded && this.#now() - this.#lastLine < 1.5 * reminderMs) return;
      reminded = detail;
      this.line(shown());
    };
    const shown = () => `${head}${detail === '' ? '' : `: ${detail}`} (${seconds(this.#now() - started)})`;
    const terminal = this.#output.isTTY === true;
    if (terminal) this.#running.add(shown);
    else this.line(head);
    const timer = terminal ? setInterval(() => this.#redraw(), redrawMs) : setInterval(remind, reminderMs);
    const end = (/** @type {string} */ how) => {
      clearInterval(timer);
      this.#running.delete(shown);
      this.line(`${head}: ${how} ${seconds(this.#now() - started)}`);
    };
    try {
      const result = await work(
        (text) => {
          detail = text;
        },
        (text) => this.line(`${head}: ${text}`),
      );
      end('done in');
      return result;
    } catch (error) {
      // Only the first step that fails is reported as failed. Later ones are reported as stopped, because set-up has ended them.
      end(this.#failed ? 'stopped after' : 'failed after');
      this.#failed = true;
      throw error;
    }
  }

  /** @param {string} text */
  line(text) {
    this.#clear();
    this.#lastLine = this.#now();
    this.#output.write(`${text}\n`);
    if (this.#running.size > 0) this.#redraw();
  }

  #redraw() {
    this.#clear();
    const width = (this.#output.columns ?? 80) - 1;
    const lines = [...this.#running].map((shown) => shown().slice(0, width));
    this.#output.write(lines.map((line) => `${line}\n`).join(''));
    this.#drawn = lines.length;
  }

  #clear() {
    if (this.#drawn > 0) this.#output.write(`\u001b[${this.#drawn}A\u001b[J`);
    this.#drawn = 0;
  }
}

/**
 * Formats a duration: 0.4s, 12s, 2m05s.
 * @param {number} ms
 */
export function seconds(ms) {
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)}s`;
  const whole = Math.round(ms / 1000);
  return whole < 60 ? `${whole}s` : `${Math.floor(whole / 60)}m${String(whole % 60).padStart(2, '0')}s`;
}
