"""Serves moto, which simulates AWS, on loopback: server.py FILE

Prints the port, and ends when its input does, so that it never outlives what started it. Appends a line with the service, the
action and the status of each request to the file.
"""

import io
import json
import os
import re
import signal
import sys
import threading
import traceback

from moto.core.responses import BaseResponse
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import WSGIRequestHandler, make_server

import gaps

if "MACHINES_URL" in os.environ:
    import images, machines  # noqa: E401, F401 -- both change moto


class Recorder:
    """Passes requests on to moto, and writes down what they were."""

    def __init__(self, path):
        self.log = open(path, "a", buffering=1, encoding="utf-8")
        self.moto = DomainDispatcherApplication(create_app)

    def __call__(self, environ, start_response):
        body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
        environ["wsgi.input"] = io.BytesIO(body)
        signed = re.search(r"Credential=[^/]+/[^/]+/[^/]+/([^/]+)/", environ.get("HTTP_AUTHORIZATION", ""))
        service = signed.group(1) if signed else "unsigned"
        served.action = f"{environ['REQUEST_METHOD']}{environ['PATH_INFO']}"
        statuses = []

        def start(status, headers, *error):
            statuses.append(status)
            return start_response(status, headers, *error)

        try:
            with gaps.lock:
                answer = list(self.moto(environ, start))
        except Exception as error:  # the provider would repeat a request for minutes if the answer were 500
            if "MACHINES_URL" not in os.environ:  # in a rehearsal, Terraform shows the error
                traceback.print_exc()
            text = f"{service}:{served.action}: {type(error).__name__}: {error}"
            answer = [error_answer(service, environ, text)]
            # SDKs for services that answer in JSON read the name of the error here
            start("400 Bad Request", [("Content-Length", str(len(answer[0]))), ("X-Amzn-ErrorType", "MotoFailed")])
        status = statuses[-1].split()[0]
        why = "" if status.startswith("2") else " " + b"".join(answer).decode(errors="replace")[:500]
        self.log.write(f"{service}:{served.action} {status}{why}\n".replace("\r", "").replace("\n", " ").rstrip() + "\n")
        return answer


def create_app(service):
    if service is None:
        raise NotImplementedError("moto does not simulate this service")
    return create_backend_app(service)


# The action that this thread serves. Only moto knows it for services that name it by the path of a request.
served = threading.local()


@gaps.instead_of(BaseResponse, "call_action")
def _(former, self):
    served.action = self._get_action()
    return former(self)


# Services that answer in XML although their requests are no forms.
XML_SERVICES = ["cloudfront", "route53", "s3"]


def error_answer(service, environ, text):
    """An error in the format of the service, which the provider shows and does not repeat."""
    is_form = "form-urlencoded" in environ.get("CONTENT_TYPE", "")
    if not is_form and service not in XML_SERVICES:
        return json.dumps({"__type": "MotoFailed", "message": text}).encode()
    text = text.replace("&", "+").replace("<", "(")
    inner = f"<Error><Type>Sender</Type><Code>MotoFailed</Code><Message>{text}</Message></Error>"
    whole = f"<Response><Errors>{inner}</Errors></Response>" if service == "ec2" else f"<ErrorResponse>{inner}</ErrorResponse>"
    return whole.encode()


class Silent(WSGIRequestHandler):
    protocol_version = "HTTP/1.1"  # keeps connections open

    def log_request(self, *_):
        pass


# Ctrl-C in a terminal reaches this process too, but what has been created must still be destroyed.
signal.signal(signal.SIGINT, signal.SIG_IGN)
server = make_server("127.0.0.1", 0, Recorder(sys.argv[1]), threaded=True, request_handler=Silent)
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.port, flush=True)
sys.stdin.read()
