/** Receives the client's messages about its work. The client itself prints nothing. */
export type Reporter = {
  /** Details of one request, such as its duration. */
  readonly trace: (text: string) => void;
  /** Why a request takes longer than usual. */
  readonly waiting: (text: string) => void;
  readonly success: (text: string) => void;
  readonly warning: (text: string) => void;
};

export const silentReporter: Reporter = { trace() {}, waiting() {}, success() {}, warning() {} };
